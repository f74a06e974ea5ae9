(ns tidemark.chaos.nemesis
  "Strikes with a fault, lets it last for a while, and lifts it. What it did stands in the history as events of the process
  :nemesis:

    :strike  the parts and their nodes, which nodes are left, who led the streams; then :struck when it is done
    :leader  who leads a stream, as a node says, whenever that changes
    :serving writes are acknowledged while the fault lasts, if the fault asks for that
    :lift    and :lifted when it is done
    :writing every node's publishers get acks again; :current all replicas are current"
  (:require [tidemark.chaos.await :as await]
            [tidemark.chaos.cluster :as cluster]
            [tidemark.chaos.faults :as faults]
            [tidemark.chaos.groups :as groups]
            [tidemark.chaos.history :as history]
            [tidemark.chaos.mishaps :as mishaps]
            [tidemark.chaos.nats :as nats]
            [tidemark.chaos.preload :as preload]
            [tidemark.chaos.workload.many :as many]))

(def gap-seconds
  "For how long the nodes that a fault leaves alone may stand still."
  6)

(def ^:private watch-millis 40)

;; For how long nodes whose syncs do nothing work like that before they are struck.
(def ^:private unsynced-millis 2000)

(defn missing
  "What a fault needs and this cluster hasn't, in words; nil if it can be done."
  [{:keys [parts many]} {:keys [nodes] :as cluster}]
  (if (and (= 1 (count nodes)) (or many (some (comp #{:follower :followers :each} :whom) parts) (next parts)))
    "there is one node"
    (some #(mishaps/missing % cluster) parts)))

(defn- watch-leaders
  "Notes who leads each stream, as some nodes say, until the promise is kept."
  [{:keys [cluster streams note]} names done]
  (doseq [{:keys [name] :as node} (cluster/nodes cluster names)
          stream streams]
    (future
      (loop [known nil]
        (when-not (realized? done)
          (let [told (or (await/attempt #(cluster/leader node stream)) known)]
            (when (not= told known)
              (note :leader (assoc told :by name) stream))
            (deref done watch-millis nil)
            (recur told)))))))

(defn- current?
  "Whether the leaders of these streams say that all others are with them, and each node is a voter of every group that it
  knows. The many streams have fewer replicas."
  [{:keys [cluster connections replicas]} streams]
  (and (every? (fn [stream]
                 (let [followers (some #(await/attempt (fn [] (nats/followers % stream)))
                                       (filter nats/connected? (vals connections)))]
                   (and (= (dec replicas) (count followers))
                        (every? #(and (:current %) (not (:offline %))) followers))))
               streams)
       (every? #{replicas} (for [node (cluster/nodes cluster)
                                 [stream group] (cluster/groups node)
                                 :when (not (many/stream? (name stream)))]
                             (:size group)))))

(defn- writing?
  "A function that tells whether each stream has acknowledged ten more writes on each node than now."
  [{:keys [acked cluster streams]}]
  (let [before (into {} (for [stream streams, name (keys (:nodes cluster))]
                          [[stream name] (acked stream name)]))]
    (fn [] (every? (fn [[[stream name] n]] (< (+ n 10) (acked stream name))) before))))

(defn- each-stream-since?
  "Whether (found history) finds something in each stream's part of what happened after an event."
  [{:keys [events streams]} {:keys [index]} found]
  (let [since (subvec (events) index)]
    (every? #(seq (found (history/of-stream since %))) streams)))

(defn- await-delivery
  "Waits until a pull since the strike has brought messages at a node that was left alone, for as long as those may stand
  still. A worker pulls only when it has acked what it holds, which a short fault needn't see."
  [run fault {{:keys [survivors]} :value, :as strike}]
  (when (and (seq survivors) (not (faults/has? fault :full)))
    (await/until gap-seconds (fn [] (each-stream-since? run strike #(history/delivering % survivors))))))

(defn- await-serving
  "Waits until each stream has acknowledged a write that began from now on."
  [{:keys [note] :as run} seconds]
  (let [now (note :waiting nil)]
    (when (await/until seconds (fn [] (each-stream-since? run now #(history/of (history/calls %) history/writes #{:ok}))))
      (note :serving nil))))

(defn- await-recovery
  [{:keys [note streams] :as run} seconds lift]
  (let [lifted (await/now)
        left #(max 0 (- seconds (/ (- (await/now) lifted) @await/patience)))]
    (lift)
    (note :lifted nil)
    (when (await/until (left) (writing? run))
      (note :writing nil))
    (when (await/until (left) #(current? run streams))
      (note :current nil))))

(defn- context
  "What tidemark.chaos.mishaps works with."
  [{:keys [cluster connections streams] :as run} leader]
  (assoc run
         :leader leader
         :connection #(nats/any-connected (vals connections))
         :writing? #(writing? run)
         :current? #(current? run %)
         :whole? #(and (every? cluster/healthy? (cluster/nodes cluster)) (current? run streams))))

(defn- rest!
  [seconds]
  (Thread/sleep (long (* 1000 (or seconds 0)))))

(defn strike-and-lift
  "A nemesis for one fault: a function of the run's :cluster, :streams, :replicas, :connections, :random, (note f value),
  (events) and (acked stream node). One node leads all streams when the fault strikes. Returns once everything is as before,
  or the bounds for that are past."
  [{:keys [seconds serves back] :as fault}]
  (fn [{:keys [cluster connections streams random note] :as run}]
    (let [names (vec (keys (:nodes cluster)))
          leader (groups/common-leader! (nats/any-connected (vals connections)) streams)
          parts (map #(assoc % :back back) (faults/aimed fault names leader random))
          victims (faults/victims parts)
          survivors (faults/survivors parts names)
          context (context run leader)
          lift! (fn [parts] (run! #(mishaps/lift! % context (:nodes %)) parts))
          done (promise)]
      (when (:unsynced? cluster)
        (run! #(preload/set-syncs! % :do-nothing) (cluster/nodes cluster))
        (Thread/sleep (long unsynced-millis)))
      (try
        (when (some #{leader} victims)
          (watch-leaders run survivors done))
        (let [strike (note :strike {:fault (:name fault) :nodes names :parts (mapv #(select-keys % [:kind :nodes]) parts)
                                    :victims victims :survivors survivors :leader leader})]
          (doseq [part parts]
            (mishaps/strike! part context (:nodes part))
            (rest! (:settle part)))
          (note :struck nil)
          (rest! seconds)
          (await-delivery run fault strike))
        (finally (deliver done true)))
      (lift! (filter :brief parts))
      (some->> serves (await-serving run))
      (note :lift nil)
      (await-recovery run back #(lift! (remove :brief parts))))))
