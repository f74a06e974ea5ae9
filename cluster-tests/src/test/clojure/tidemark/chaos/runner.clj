(ns tidemark.chaos.runner
  "Runs a test, a map:

    :seed       all randomness comes from it
    :nemesis    see tidemark.chaos.nemesis
    :streams    made anew, with a replica on each node; the events of each carry its name as :stream

  A stream is a map, too:

    :name, :config and :placement (see tidemark.chaos.groups)
    :nodes      the names of its cluster's nodes, if the test has several clusters
    :generator  threads, see tidemark.chaos.generator
    :client     a function of a connection and an operation, see tidemark.chaos.client
    :idempotent the functions whose unknown outcome changes nothing
    :set-up     called with a connection once the streams are there, again if it throws; :tear-down before they go
    :settled?   asked with a connection whether nothing is left to do
    :final      pairs of an :f and a function of a connection and the cluster: what is read at the end

  The threads begin, the nemesis does its work, those of phase :load stop, those of phase :drain go on until nothing is left
  to do; then the streams are read, and deleted."
  (:require [tidemark.chaos.await :as await]
            [tidemark.chaos.client :as client]
            [tidemark.chaos.cluster :as cluster]
            [tidemark.chaos.generator :as generator]
            [tidemark.chaos.groups :as groups]
            [tidemark.chaos.history :as history]
            [tidemark.chaos.nats :as nats])
  (:import (java.util.concurrent CountDownLatch TimeUnit)))

(def ^:private set-up-seconds 60)
(def ^:private flow-seconds 30)
(def ^:private end-seconds 90)
(def ^:private drain-seconds 60)
(def ^:private final-seconds 90)
(def ^:private failure-pause-millis 20)
(def ^:private warm-up-writes 30)

(defn- pause
  "Rests between two operations, unless it is over meanwhile."
  [^CountDownLatch over millis]
  (.await over (long millis) TimeUnit/MILLISECONDS))

(defn- work
  "One thread: operation after operation until it is over. Unknown outcomes end a process; the next one has its number plus
  that of all threads."
  [{:keys [seed recorder connections threads acked pace]} number {:keys [stream node next rest rare]} over]
  (let [random (generator/random seed number)
        [least most] rest
        pace (if rare 1 pace)]
    (pause over (generator/between random 0 most))
    (loop [process number, last-event nil]
      (when (pos? (.getCount ^CountDownLatch over))
        (let [operation (assoc (next random last-event) :process process :node node :stream (:name stream))
              _ (history/record! recorder (assoc operation :type :invoke))
              {:keys [type f] :as event} (history/record! recorder (client/outcome (:client stream) (:idempotent stream) (connections node) operation))]
          (when (and (= :ok type) (history/writes f))
            (swap! acked update [(:name stream) node] (fnil inc 0)))
          (pause over (* pace (cond-> (generator/between random least most) (= :fail type) (max failure-pause-millis))))
          (recur (if (= :info type) (+ process threads) process) event))))))

(defn- connection-for
  "A connection to a stream's cluster."
  [connections {:keys [nodes]}]
  (nats/any-connected (if nodes (map connections nodes) (vals connections))))

(defn- final-reads!
  "Reads each thing until it can be read or the time for all of them is over, and records that as a call."
  [{:keys [recorder connections process cluster]} streams]
  (let [deadline (+ (await/now) (await/patient final-seconds))]
    (doseq [stream streams
            [f read] (:final stream)]
      (let [operation {:process process :f f :value nil :stream (:name stream)}
            read! (fn [] (try {:type :ok :value (read (connection-for connections stream) cluster)}
                              (catch Exception e {:type :fail :error (str (ex-message e) " " (ex-data e))})))]
        (history/record! recorder (assoc operation :type :invoke))
        (history/record! recorder (merge operation
                                         (or (await/until (/ (- deadline (await/now)) @await/patience)
                                                          #(let [outcome (read!)] (when (= :ok (:type outcome)) outcome)))
                                             (read!))))))))

(defn- await-end!
  [futures]
  (doseq [each futures]
    (when (= ::late (deref each (* 1000 (await/patient end-seconds)) ::late))
      (throw (ex-info "a client's thread comes to no end" {})))))

(defn- set-up!
  [connection {:keys [nodes neighbours]} streams]
  (doseq [{:keys [name config placement] :as stream} streams]
    (nats/create-stream! (connection stream) name (count (:nodes stream nodes)) config)
    (groups/check-placement! (connection stream) neighbours name placement))
  (doseq [{:keys [name set-up] :as stream} streams]
    (await/until! (str "the set-up of " name) set-up-seconds #(do (set-up (connection stream)) true))))

(defn run-test!
  "Runs a test on a cluster. Returns its history."
  [cluster {:keys [seed streams nemesis]}]
  (let [connections (client/connect (cluster/nodes cluster))
        connection #(connection-for connections %)
        recorder (history/recorder)
        acked (atom {})
        acked-by (fn [stream node] (get @acked [stream node] 0))
        names (keys (:nodes cluster))
        generator (for [stream streams, thread (:generator stream)] (assoc thread :stream stream))
        context {:seed seed :recorder recorder :connections connections :acked acked :cluster cluster
                 :threads (inc (count generator)) :process (count generator)
                 ;; More streams and nodes share the load of one stream on three.
                 :pace (* (:pace cluster) (count streams) (max 1 (/ (count names) 3)))}
        over {:load (CountDownLatch. 1) :drain (CountDownLatch. 1)}
        note (fn [f value & [stream]]
               (history/record! recorder (cond-> {:process :nemesis :type :info :f f :value value} stream (assoc :stream stream))))]
    (try
      (set-up! connection cluster streams)
      (let [threads (doall (map-indexed
                            (fn [number {:keys [phase] :or {phase :load} :as thread}]
                              {:phase phase :end (future (work context number thread (over phase)))})
                            generator))
            ends #(map :end (filter (comp #{%} :phase) threads))]
        (try
          (await/until! "writes are acked on every node" flow-seconds
                        (fn [] (every? #(< warm-up-writes %) (for [stream (filter :generator streams), node (:nodes stream names)]
                                                               (acked-by (:name stream) node))))
                        (fn [] @acked))
          (nemesis {:cluster cluster :streams (mapv :name streams) :replicas (count names) :connections connections
                    :random (generator/random seed -1)
                    :note note :events #(history/events recorder) :acked acked-by})
          (note :stop nil)
          (.countDown ^CountDownLatch (:load over))
          (await-end! (ends :load))
          (await/until drain-seconds (fn [] (every? #((:settled? %) (connection %)) streams)))
          (finally
            (run! #(.countDown ^CountDownLatch %) (vals over))))
        (await-end! (ends :drain)))
      (final-reads! context streams)
      (doseq [{:keys [name tear-down] :as stream} streams]
        (tear-down (connection stream))
        (nats/delete-stream! (connection stream) name))
      (history/events recorder)
      (catch Exception e
        (throw (ex-info (str (or (ex-message e) e)) (assoc (ex-data e) :history (history/events recorder)) e)))
      (finally
        (client/disconnect! connections)))))
