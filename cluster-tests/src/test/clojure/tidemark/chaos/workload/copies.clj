(ns tidemark.chaos.workload.copies
  "Each of two sites publishes unique values to a stream and to a work queue. The other site has a mirror of the stream, and a
  stream with both as sources. Each copy must hold every acknowledged value once and in order, and the work queues end empty."
  (:require [clojure.string :as string]
            [tidemark.chaos.checker :as checker]
            [tidemark.chaos.generator :as generator]
            [tidemark.chaos.history :as history]
            [tidemark.chaos.nats :as nats]
            [tidemark.chaos.sites :as sites]
            [tidemark.chaos.workload.set :as set]))

(defn- stream
  [site suffix & {:as more}]
  (assoc more :site site :name (str (string/upper-case (name site)) "_" suffix)))

(def origins
  (for [site [:hub :edge]
        origin [(stream site "LOG") (stream site "QUEUE" :queue? true)]]
    origin))

(def copies
  (for [site [:hub :edge]
        :let [[log queue] (filter #(= (sites/other site) (:site %)) origins)]
        copy [(stream site "MIRROR" :from [log] :mirror? true) (stream site "SOURCED" :from [log queue])]]
    copy))

(defn info
  [connection {:keys [name]}]
  (select-keys (nats/api connection (str "STREAM.INFO." name) "") [:state :mirror :sources :cluster]))

(defn source-states
  "What the info of a copy says about each of its origins."
  [{:keys [mirror sources]}]
  (if mirror [mirror] sources))

(defn- origin-test
  [{:keys [name queue?] :as origin} nodes]
  (let [value (generator/counter)]
    {:config (when queue? {:retention "workqueue"})
     :generator (generator/on-each nodes 1 {:next (fn [_ _] {:f :add :value (value)}) :rest [0 4]})
     :client (set/add name)
     :idempotent #{}
     :settled? #(or (not queue?) (zero? (get-in (info % origin) [:state :messages])))}))

(defn- api-prefix
  [{:keys [site]}]
  (str "$JS." (name site) ".API"))

(defn- last-sequence
  "The last sequence of an origin, from either site."
  [connection origin]
  (-> (nats/request connection (str (api-prefix origin) ".STREAM.INFO." (:name origin)) {} "" 5000)
      nats/text nats/parse :state :last_seq))

(defn- copy-test
  [{:keys [from mirror?] :as copy}]
  (let [sources (mapv (fn [origin] {:name (:name origin) :external {:api (api-prefix origin)}}) from)]
    {:config (if mirror? {:subjects [] :mirror (first sources)} {:subjects [] :sources sources})
     :settled? (fn [connection]
                 (let [now (info connection copy)]
                   (and (<= (reduce + (map #(last-sequence connection %) from)) (get-in now [:state :last_seq]))
                        (every? (comp zero? :lag) (source-states now)))))}))

(defn streams
  "The streams of both sites, see tidemark.chaos.runner."
  [sites]
  (for [{:keys [name site from queue?] :as each} (concat origins copies)
        :let [nodes (sites/names sites site)]]
    (assoc (if from (copy-test each) (origin-test each nodes))
           :name name
           :nodes nodes
           :set-up (constantly nil)
           :tear-down (constantly nil)
           :final (cond-> [[:info (fn [connection _] (info connection each))]]
                    (not queue?) (conj [:stored (fn [connection _] {:messages (nats/stored connection name {})})])))))

(defn- final-info
  [history {:keys [name]}]
  (or (history/answer (last (history/of (history/calls (history/of-stream history name)) #{:info} #{:ok})))
      (throw (ex-info (str "the info of " name " was never read") {}))))

(defn- messages
  "The messages of an origin that a stream holds at the end."
  [history stream origin]
  (filter #(string/starts-with? (:subject %) (str (:name origin) "."))
          (checker/stored (history/of-stream history (:name stream)) "set")))

(defn- first-difference
  [expected actual]
  (take 1 (for [[a b] (map vector (concat expected [nil]) (concat actual [nil]))
                :when (not= a b)]
            {:origin a :copy b})))

(defn check-copy
  "Judges what a copy holds of one origin."
  [copy origin history]
  (let [calls (history/of (history/calls (history/of-stream history (:name origin))) #{:add})
        sequence-of (into {} (map history/answer) (history/of calls #{:add} #{:ok}))
        possible (into #{} (map :value) (history/of calls #{:add} #{:ok :info}))
        copied (messages history copy origin)
        values (map (comp parse-long :data) copied)
        times (frequencies values)
        preserved #(if (:mirror? copy) % (select-keys % [:subject :data]))
        state (first (filter #(= (:name origin) (:name %)) (source-states (final-info history copy))))]
    (checker/verdict
     {:lost (for [[value sequence] (sort sequence-of) :when (not (times value))] {:value value :seq sequence})
      :duplicated (for [[value n] times :when (< 1 n)] {:value value :times n})
      :unexpected (remove possible values)
      :reordered (filter #(apply > %) (partition 2 1 (keep sequence-of values)))
      ;; This also covers the publishes whose outcome is unknown.
      :different (when-not (:queue? origin)
                   (first-difference (map preserved (messages history origin origin)) (map preserved copied)))
      :undrained (when (:queue? origin)
                   (remove (comp zero? :messages) [(:state (final-info history origin))]))
      :lagging (when (or (not= 0 (:lag state)) (:error state)) [state])}
     :acked (count sequence-of)
     :copied (count values))))

(defn check-outages
  "Judges the notes of tidemark.chaos.site-faults: copying resumed after each fault, and no copy claimed contact with its origin
  in the second half of a cut. In the first half it may still store what it had received."
  [history]
  (let [noted (fn [f] (map :value (filter #(= f (:f %)) history)))]
    (checker/verdict
     {:stuck (noted :stuck)
      :false-contact (filter (fn [{:keys [active seconds]}] (<= 0 active (* seconds 1e9 1/2))) (noted :contact))}
     :faults (count (noted :strike)))))

(def check
  "Judges the history of both sites."
  (checker/compose (into {"outages" check-outages}
                         (for [copy copies, origin (:from copy)]
                           [(str (:name origin) " in " (:name copy)) (partial check-copy copy origin)]))))
