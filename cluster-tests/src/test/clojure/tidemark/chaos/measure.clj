(ns tidemark.chaos.measure
  "What a fault did to the service, from a history: how long writes stood still, the election's share of that, errors,
  recovery. Its bounds are three times what is wanted: a machine may be slow, and shared."
  (:require [clojure.string :as string]
            [tidemark.chaos.await :as await]
            [tidemark.chaos.checker :as checker]
            [tidemark.chaos.faults :as faults]
            [tidemark.chaos.history :as history]
            [tidemark.chaos.nemesis :as nemesis]))

(def ^:private grace-nanos 1000000000)

(defn- seconds
  [nanos]
  (/ nanos 1e9))

(defn story
  "A fault's events: the value of :strike, and when each other one happened."
  [history]
  (let [events (filter #(= :nemesis (:process %)) history)
        at (fn [f] (:time (last (filter #(= f (:f %)) events))))]
    (merge (:value (first (filter #(= :strike (:f %)) events)))
           {:struck (at :strike)
            :complete (at :struck)
            :lifted (at :lifted)
            :lift (at :lift)
            :writing (at :writing)
            :serving (at :serving)
            :current (at :current)
            :ended (at :stop)
            :level (:value (last (filter #(= :level (:f %)) events)))
            :leaders (filter #(= :leader (:f %)) events)})))

(defn- ack-times
  "When writes were acked on a node."
  [calls node]
  (for [call (history/of calls history/writes #{:ok})
        :when (= node (:node call))]
    (:time (:outcome call))))

(defn- longest-gap
  [times from to]
  (let [within (sort (filter #(< from % to) times))]
    (apply max (map - (concat within [to]) (cons from within)))))

(defn- election
  "Nanoseconds from the fault until a node that it left alone knew of another leader; nil where the leader wasn't struck."
  [{:keys [victims survivors leader struck leaders]}]
  (when (and (seq survivors) (some #{leader} victims))
    (let [term (apply max 0 (keep (comp :term :value) (filter #(< (:time %) struck) leaders)))]
      (first (for [{:keys [time value]} leaders
                   :when (and (< struck time)
                              (some #{(:by value)} survivors)
                              (:leader value)
                              (not= leader (:leader value))
                              (<= term (:term value)))]
               (- time struck))))))

(defn- errors
  "The writes on these nodes that weren't acked, by what they said."
  [calls nodes from]
  (frequencies
   (for [call (history/of calls history/writes #{:fail :info})
         :when (and (some #{(:node call)} nodes)
                    (< from (:time (or (:outcome call) call))))]
     (str (:node call) " " (name (:f call)) ": " (:error (:outcome call) "no end")))))

(defn effects
  "What a history's fault did: numbers, in seconds where they are times; nil where there is nothing to tell."
  [history]
  (let [{:keys [victims survivors struck lifted writing current ended] :as story} (story history)
        calls (history/calls history)
        observed (if (seq survivors) survivors victims)
        elected (election story)]
    {:gap (seconds (apply max (for [node observed] (longest-gap (ack-times calls node) struck ended))))
     :election (some-> elected seconds)
     :errors (when (seq survivors) (errors calls survivors struck))
     :back (when writing (seconds (- writing lifted)))
     :current (when current (seconds (- current lifted)))
     :acked (count (history/of calls history/writes #{:ok}))}))

(defn- struck-by
  "The nodes that parts of these kinds have struck."
  [{:keys [parts]} kinds]
  (set (mapcat :nodes (filter (comp kinds :kind) parts))))

(defn- only-full?
  "Whether a history's fault is full disks, and nothing else."
  [{:keys [parts]}]
  (= [:full] (map :kind parts)))

(defn check-fullness
  "Judges whether a full disk is an answer: writes are refused, not left waiting, while reads and acks go on."
  [history]
  (let [{:keys [struck lift] :as story} (story history)
        during (when (only-full? story)
                 (filter #(< (+ struck grace-nanos) (:time %) lift) (history/calls history)))]
    (checker/verdict
     (if (only-full? story)
       {:unanswered (map #(select-keys % [:f :node :index]) (history/of during history/writes #{:info}))
        :reads (when (empty? (history/of during #{:last :read} #{:ok})) [:none])
        :acks (when (empty? (history/of during #{:ack :pull} #{:ok})) [:none])}
       {}))))

(defn check-service
  "Judges whether those whom the fault left alone went on: writes without errors, after a short gap, and deliveries. A full
  disk may refuse writes."
  [history]
  (let [{:keys [survivors struck lift] :as story} (story history)
        {:keys [gap errors]} (effects history)
        delivered (filter #(< struck (:time %) lift) (history/delivering history survivors))]
    (checker/verdict
     (cond
       (empty? survivors)
       {}
       (seq (struck-by story #{:full}))
       {:errors (remove #(string/includes? (key %) "insufficient resources") errors)}
       :else
       {:gap (when (< (await/patient nemesis/gap-seconds) gap) [gap])
        :errors errors
        :deliveries (when (empty? delivered) [:none])})
     :gap-seconds gap)))

(defn check-majority
  "Judges whether the nodes that ran acknowledged writes while the fault lasted, if the fault asks for that."
  [history]
  (let [{:keys [fault serving]} (story history)]
    (checker/verdict {:serving (when (and (:serves (faults/named fault)) (not serving)) [:never])})))

(defn check-level
  "Judges whether a rolling upgrade has ended at the feature level of the new build."
  [history]
  (let [{{:keys [wanted reached] :as level} :level, :as story} (story history)]
    (checker/verdict {:level (when (and (seq (struck-by story #{:rolling-upgrade})) (not (and level (= wanted reached))))
                               [(or level :unknown)])})))

(defn check-recovery
  "Judges whether all nodes took writes again and all replicas were current in time."
  [history]
  (let [{:keys [fault]} (story history)
        {:keys [back current]} (effects history)]
    (checker/verdict {:writing (when-not back [:never])
                      :current (when-not current [:never])}
                     :bound-seconds (:back (faults/named fault)))))

(defn check-isolation
  "Judges whether those who were cut off from the majority acked no write that began since."
  [history]
  (let [{:keys [complete lift] :as story} (story history)
        cut-off (struck-by story #{:cut :mute :deaf})]
    (checker/verdict
     {:acks (for [call (history/of (history/calls history) history/writes #{:ok})
                  :when (and (cut-off (:node call))
                             (< complete (:time call))
                             (< (:time (:outcome call)) lift))]
              (select-keys call [:f :value :node :index]))})))

(defn check-replicas
  "Judges whether all replicas hold the same bytes at the same index."
  [history]
  (let [read (last (history/of (history/calls history) #{:replicas}))
        contents (history/answer read)]
    (checker/verdict {:different (when-not (and (= (count (:nodes (story history))) (count contents)) (checker/alike? contents))
                                   [(or contents (:error (:outcome read)) :unknown)])})))
