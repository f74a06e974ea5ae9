(ns tidemark.chaos.workload.many
  "Many streams beside the one under test. They begin with one replica on the first node, most of them in shared groups, and
  with enough content that filling a replica takes a while. Unique values go into them; if they are :reshaped, an operator
  scales and moves them meanwhile. At the end each has come to rest, holds all that it acknowledged, and its replicas agree."
  (:require [clojure.string :as string]
            [tidemark.chaos.await :as await]
            [tidemark.chaos.checker :as checker]
            [tidemark.chaos.cluster :as cluster]
            [tidemark.chaos.generator :as generator]
            [tidemark.chaos.history :as history]
            [tidemark.chaos.nats :as nats]))

(def streams
  (mapv #(str "MANY_" %) (range 30)))

;; Created first: they take the groups that are left, so that the others have to share.
(def ^:private fillers
  (mapv #(str "MANY_FILLER_" %) (range 16)))

(def ballast-messages 20)

(def ^:private ballast (string/join (repeat 50000 "x")))
(def ^:private publish-millis 2000)
(def ^:private change-millis 5000)

(defn stream?
  "Whether a stream is one of the many."
  [name]
  (string/starts-with? name "MANY_"))

(defn- set-up!
  [connection home]
  (doseq [stream (concat fillers streams)]
    (nats/create-stream! connection stream 1 {:placement {:tags [home]}}))
  (dorun (pmap #(dotimes [n ballast-messages]
                  (nats/publish connection (str % ".ballast") {"Nats-Msg-Id" n} ballast (await/patient change-millis)))
               streams)))

(defn- put
  [connection {{:keys [stream value]} :value, :as operation}]
  (assoc (:value operation) :seq (:seq (nats/publish connection (str stream "." value) {} "" publish-millis))))

(defn reshape!
  "Asks for a stream to have so many :replicas, or one :on a node, or to :leave a node."
  [connection {:keys [stream replicas on leave]}]
  (if leave
    (nats/api connection (str "STREAM.PEER.REMOVE." stream) (nats/json {:peer leave}) change-millis)
    (nats/api connection (str "STREAM.UPDATE." stream)
              (nats/json (nats/stream-config stream (or replicas 1) (when on {:placement {:tags [on]}})))
              change-millis)))

(defn members
  "The nodes that carry a stream, if no change is under way and all of them are current."
  [connection stream]
  (let [{:keys [config], {:keys [leader replicas desired]} :cluster} (nats/api connection (str "STREAM.INFO." stream) "" (await/patient 1000))]
    (when (and leader (not desired) (every? :current replicas) (= (:num_replicas config) (inc (count replicas))))
      (cons leader (map :name replicas)))))

(defn- kept
  "Reads what one of the streams holds, once it has come to rest."
  [stream]
  (fn [connection cluster]
    (let [names (or (members connection stream) (throw (ex-info (str stream " hasn't come to rest") {})))]
      {:stream stream
       :messages (mapv (fn [{:keys [seq subject]}] [seq (subs subject (inc (count stream)))])
                       (nats/stored connection stream {:headers_only true}))
       ;; Reading has made and deleted a consumer: the followers apply that a moment after the leader.
       :replicas (await/until! (str "the replicas of " stream " are at one index") 5 #(cluster/contents cluster names stream))})))

(defn- next-change
  [nodes]
  (fn [random _]
    {:f :reshape
     :value (assoc (generator/pick random (cond-> [{:replicas 3} {:replicas 1} {:on (generator/pick random nodes)}]
                                            (< 3 (count nodes)) (conj {:replicas (count nodes)}
                                                                      {:leave (generator/pick random nodes)})))
                   :stream (generator/pick random streams))}))

(defn check
  "Judges the history of the many streams; valid if there is none."
  [history]
  (let [calls (history/calls history)
        reads (history/of calls #{:kept})
        kept (map history/answer (history/of reads #{:kept} #{:ok}))
        held (into {} (for [{:keys [stream messages]} kept] [stream (into {} messages)]))
        acked (map history/answer (history/of calls #{:put} #{:ok}))
        changes (history/of calls #{:reshape})]
    (checker/verdict
     {:lost (concat (for [{:keys [stream value seq] :as ack} acked
                          :when (and (held stream) (not= (str value) (get-in held [stream seq])))]
                      (assoc ack :there (get-in held [stream seq])))
                    (for [[stream at] held
                          seq (range 1 (inc ballast-messages))
                          :when (not= "ballast" (at seq))]
                      {:stream stream :value "ballast" :seq seq :there (at seq)}))
      :duplicated (for [[stream at] held
                        [value n] (frequencies (vals at))
                        :when (and (< 1 n) (not= "ballast" value))]
                    {:stream stream :value value})
      :different (for [{:keys [replicas] :as read} kept
                       :when (not (checker/alike? replicas))]
                   (dissoc read :messages))
      :unread (map (comp :error :outcome) (history/of reads #{:kept} #{:fail :info}))
      :unchanged (when (and (seq changes) (empty? (history/of changes #{:reshape} #{:ok}))) [:all-refused])}
     :acked (count acked)
     :changes (count (history/of changes #{:reshape} #{:ok})))))

(defn workload
  "The many streams, :still or :reshaped."
  [how {:keys [nodes]}]
  (let [value (generator/counter)]
    {:generator (concat
                 (generator/on-each nodes 2 {:next (fn [random _] {:f :put :value {:stream (generator/pick random streams) :value (value)}})
                                             :rest [10 30]})
                 (when (= :reshaped how)
                   (generator/on-each nodes 1 {:next (next-change nodes) :rest [500 2000] :rare true})))
     :client {:put put
              :reshape (fn [connection {:keys [value]}] (reshape! connection value) value)}
     :set-up #(set-up! % (first nodes))
     :final (for [stream streams] [:kept (kept stream)])
     :tear-down (fn [connection] (run! #(nats/delete-stream! connection %) (concat streams fillers)))}))
