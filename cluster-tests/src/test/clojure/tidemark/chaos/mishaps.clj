(ns tidemark.chaos.mishaps
  "How each kind of fault is done to some nodes, and undone. A new kind needs `strike!` and `lift!`, and `missing` where not
  every machine permits it."
  (:require [clojure.java.io :as io]
            [clojure.string :as string]
            [tidemark.chaos.await :as await]
            [tidemark.chaos.cluster :as cluster]
            [tidemark.chaos.disk :as disk]
            [tidemark.chaos.groups :as groups]
            [tidemark.chaos.nats :as nats]
            [tidemark.chaos.network :as network]
            [tidemark.chaos.preload :as preload]
            [tidemark.chaos.workload.many :as many])
  (:import (java.util.concurrent Executors)))

(defmulti missing
  "What a fault needs and this cluster hasn't, in words; nil where it can be done."
  (fn [fault _cluster] (:kind fault)))

(defmulti strike!
  "Does it. The context is the nemesis' own, see tidemark.chaos.nemesis."
  (fn [fault _context _struck] (:kind fault)))

(defmulti lift!
  "Ends it: when this returns, nothing stands in the way of the nodes any more."
  (fn [fault _context _struck] (:kind fault)))

(defmethod missing :default [_ _] nil)

(defmethod lift! :default [_ _ _] nil)

(defmethod strike! :wait [_ _ _] nil)

;; ---- Processes

(defn- start!
  [{:keys [cluster]} names]
  (run! #(cluster/start! cluster %) names))

(defmethod strike! :kill [_ {:keys [cluster]} struck] (cluster/kill! cluster struck))
(defmethod lift! :kill [_ context struck] (start! context struck))

(defmethod strike! :pause [_ {:keys [cluster]} struck] (run! #(cluster/signal! cluster % "STOP") struck))
(defmethod lift! :pause [_ {:keys [cluster]} struck] (run! #(cluster/signal! cluster % "CONT") struck))

(defmethod strike! :upgrade
  [_ {:keys [cluster]} struck]
  (cluster/stop! cluster struck "TERM")
  (cluster/renew! cluster))
(defmethod lift! :upgrade [_ context struck] (start! context struck))

(defn- restart!
  [{:keys [signal back] :or {signal "TERM"}} {:keys [cluster whole?] :as context} name]
  (cluster/stop! cluster [name] signal)
  (start! context [name])
  (await/until! (str "the cluster is whole after the restart of " name) back whole?))

(doseq [kind [:roll :restart]]
  (defmethod strike! kind [part context struck] (run! #(restart! part context %) struck)))

(defn- lead!
  "Has a node lead all streams, and waits until it has stored writes from all nodes."
  [{:keys [back]} {:keys [streams connection writing?]} name]
  (run! #(groups/lead! (connection) % name) streams)
  (await/until! (str "writes are acked while " name " leads") back (writing?)))

(defmethod strike! :lead [part context [name]] (lead! part context name))

;; While the builds are mixed, each of them leads the other.
(defmethod missing :rolling-upgrade [_ {:keys [program newest]}]
  (when (= @program newest) "no other build runs, see --from"))
(defmethod strike! :rolling-upgrade
  [{:keys [back] :as part} {:keys [cluster note] :as context} struck]
  (let [store-format #(cluster/store-format (first (cluster/nodes cluster)))
        before (store-format)]
    (cluster/renew! cluster)
    (doseq [[name still-old] (partition-all 2 1 struck)]
      (restart! part context name)
      (when still-old
        (lead! part context name)
        (lead! part context still-old)))
    (let [wanted (store-format)
          level #(or (cluster/raised-level cluster) before)]
      (await/until back #(= wanted (level)))
      (note :level {:before before :wanted wanted :reached (level)})
      (println "   feature level" before "before, and" (level) "now"))))

(defmethod strike! :descriptors [_ {:keys [cluster]} struck] (run! #(cluster/limit-descriptors! cluster % 3) struck))
(defmethod lift! :descriptors [_ {:keys [cluster]} struck] (run! #(cluster/limit-descriptors! cluster % nil) struck))

;; ---- Time

(doseq [kind [:clock :slow :sync-errors]]
  (defmethod missing kind [_ {:keys [breakable?]}]
    (when-not breakable? "there is no C compiler")))

(defmethod strike! :clock [{:keys [offset]} {:keys [cluster]} struck]
  (run! #(preload/offset-clock! % offset) (cluster/nodes cluster struck)))
(defmethod lift! :clock [_ {:keys [cluster]} struck]
  (run! #(preload/offset-clock! % 0) (cluster/nodes cluster struck)))

(def ^:private young-zone
  "Known since the zone data 2025b."
  "America/Coyhaique")

(defn- schedule!
  "Publishes a schedule that is never due during a test. A refusal is as good as an ack, as long as all replicas agree."
  [connection stream name]
  (nats/request connection (str stream ".schedule." name)
                {"Nats-Schedule" "0 0 12 29 2 *" "Nats-Schedule-Target" (str stream ".due") "Nats-Schedule-Time-Zone" young-zone}
                "" (await/patient 5000)))

(defmethod missing :time-zones [_ {:keys [javas nodes]}]
  (when-not (and (next javas) (next nodes)) "there is one Java, see --java"))
(defmethod strike! :time-zones
  [part {:keys [cluster streams connections] :as context} _]
  (doseq [name (keys (:nodes cluster))]
    (lead! part context name)
    (run! #(schedule! (connections name) % name) streams)))

;; ---- The network

(defn- directions
  "The pairs [from to] between which nothing passes: from and to the struck nodes, or one of these."
  [{:keys [kind]} {:keys [nodes]} struck]
  (for [from (keys nodes), to (keys nodes)
        :when (not= from to)
        :when (case kind
                :cut (or (some #{from} struck) (some #{to} struck))
                :mute (some #{from} struck)
                :deaf (some #{to} struck))]
    [from to]))

(doseq [kind [:cut :mute :deaf]]
  (defmethod missing kind [_ {:keys [network nodes]}]
    (cond
      (= 1 (count nodes)) "there is one node"
      (not network) "network namespaces aren't permitted"))
  (defmethod strike! kind [fault {:keys [cluster]} struck]
    (network/cut! (:network cluster) (directions fault cluster struck)))
  (defmethod lift! kind [fault {:keys [cluster]} struck]
    (network/heal! (:network cluster) (directions fault cluster struck))))

;; ---- Disks

(defn- disks
  [{:keys [cluster]} names]
  (map :disk (cluster/nodes cluster names)))

(doseq [kind [:power :kill-power :full :stall]]
  (defmethod missing kind [_ {:keys [disks?]}]
    (when-not disks? "images can't be mounted")))

(defn- cut-power!
  [{:keys [cluster] :as context} struck]
  (disk/cut-power! (disks context struck))
  (cluster/kill! cluster struck)
  (run! #(preload/set-syncs! % :work) (cluster/nodes cluster struck))
  (disk/restore-power! (disks context struck)))

(defmethod strike! :power [_ context struck] (cut-power! context struck))
(defmethod lift! :power [_ context struck] (start! context struck))

;; What the first kill left in the page cache is read, served and acked again before the power goes.
(defmethod strike! :kill-power
  [{:keys [back]} {:keys [cluster writing?] :as context} struck]
  (cluster/kill! cluster struck)
  (start! context struck)
  (await/until! "writes are acked after the kill" back (writing?))
  (cut-power! context struck))
(defmethod lift! :kill-power [_ context struck] (start! context struck))

(defmethod strike! :full [_ context struck] (run! disk/fill! (disks context struck)))
(defmethod lift! :full [_ context struck] (run! disk/unfill! (disks context struck)))

(defmethod strike! :stall [_ context struck] (run! disk/freeze! (disks context struck)))
(defmethod lift! :stall [_ context struck] (run! disk/thaw! (disks context struck)))

(defmethod strike! :sync-errors [_ {:keys [cluster]} struck]
  (run! #(preload/set-syncs! % :fail) (cluster/nodes cluster struck)))
(defmethod lift! :sync-errors [_ {:keys [cluster]} struck]
  (run! #(preload/set-syncs! % :work) (cluster/nodes cluster struck)))

(defmethod strike! :slow [{:keys [millis]} {:keys [cluster]} struck]
  (run! #(preload/delay-syncs! % millis) (cluster/nodes cluster struck)))
(defmethod lift! :slow [_ {:keys [cluster]} struck]
  (run! #(preload/delay-syncs! % 0) (cluster/nodes cluster struck)))

(defn- wipe!
  [^java.io.File directory]
  (doseq [file (reverse (rest (file-seq directory)))]
    (io/delete-file file)))

(defmethod strike! :wipe [_ {:keys [cluster]} struck]
  (cluster/kill! cluster struck)
  (run! (comp wipe! :data) (cluster/nodes cluster struck)))
(defmethod lift! :wipe [_ context struck] (start! context struck))

;; ---- Membership

(defn- refused?
  "Whether a copy was told that its name has an owner."
  [{:keys [log]}]
  (string/includes? (slurp log) "runs already"))

(defmethod missing :copy [_ {:keys [nodes]}]
  (when (= 1 (count nodes)) "there is one node"))
(defmethod strike! :copy
  [{:keys [copied back]} {:keys [cluster leader]} _]
  (let [copies (cluster/copies cluster (case copied
                                         :all (keys (:nodes cluster))
                                         :leader [leader]))]
    (run! #(cluster/start-node! cluster %) copies)
    (doseq [copy copies]
      (await/until! (str "the second " (:name copy) " is refused") back #(refused? copy)))))
(defmethod lift! :copy [_ {:keys [cluster]} _]
  (cluster/kill! cluster (remove (set (keys (:nodes cluster))) (keys @(:processes cluster)))))

(defn- replace!
  "Kills a node, has an empty one of another name join, and removes the dead one; waits until the new one has its replica."
  [{:keys [back]} {:keys [cluster streams replicas connection]} struck dead fresh]
  (cluster/kill! cluster [(:place dead)])
  (wipe! (:data fresh))
  (cluster/start-node! cluster fresh)
  (await/until! (str (:name fresh) " has joined") back #(cluster/healthy? fresh))
  (let [admin (nats/connect (:admin-url (first (remove (comp (set struck) :name) (cluster/nodes cluster)))))]
    (try
      (nats/api admin "SERVER.REMOVE" (nats/json {:peer (:name dead)}) (await/patient 15000))
      (finally (nats/close! admin))))
  (await/until! (str (:name fresh) " has the replica of " (:name dead)) back
                (fn []
                  (and (every? #(let [followers (nats/followers (connection) %)]
                                  (and (= (dec replicas) (count followers))
                                       (every? :current followers)
                                       (not-any? (comp #{(:name dead)} :name) followers)))
                               streams)
                       (every? (comp #{replicas} :size) (vals (cluster/groups fresh)))
                       (cluster/healthy? fresh)))))

(defmethod missing :replace [_ {:keys [nodes]}]
  (cond
    (< (count nodes) 3) "no majority would be left"
    (not-every? :admin-url (vals nodes)) "there is no system user with --from"))
(defmethod strike! :replace [fault {:keys [cluster] :as context} [name :as struck]]
  (replace! fault context struck ((:nodes cluster) name) (cluster/stand-in cluster name)))
(defmethod lift! :replace [fault {:keys [cluster] :as context} [name :as struck]]
  (replace! fault context struck (cluster/stand-in cluster name) ((:nodes cluster) name)))

(defn- logged?
  [{:keys [log]} text]
  (string/includes? (slurp log) text))

(defn- occurrences
  [{:keys [log]} text]
  (count (re-seq (re-pattern text) (slurp log))))

;; The leader survives. It has everything that was acknowledged, so the checkers allow no loss.
(defmethod missing :lose [_ {:keys [nodes program newest]}]
  (cond
    (< (count nodes) 3) "there are fewer than three nodes"
    (not= @program newest) "the earlier build has no recovery"))
(defmethod strike! :lose [_ {:keys [cluster]} struck] (cluster/kill! cluster struck))
(defmethod lift! :lose
  [{:keys [back]} {:keys [cluster leader] :as context} struck]
  (let [survivor ((:nodes cluster) leader)
        forced #(occurrences survivor "members forced")
        before (forced)
        confirm #(cluster/recover cluster leader "--lost" (string/join "," struck) "--confirm")
        ;; The command is refused until the leader has noticed that it is alone.
        attempt (future (loop [tries 20]
                          (let [answer (confirm)]
                            (if (and (pos? tries) (= before (forced))) (recur (dec tries)) answer))))]
    (await/until! "the recovery has begun" back #(< before (forced)) #(deref attempt 0 "no answer"))
    (cluster/kill! cluster [leader])
    @attempt
    (start! context [leader])
    (await/until! "the recovery is repeated" back #(zero? (:exit (confirm))) #(:out (cluster/recover cluster leader)))
    (start! context struck)
    (cluster/await-exit! cluster struck)
    (doseq [node (cluster/nodes cluster struck)]
      (when-not (logged? node "This node was declared lost")
        (throw (ex-info (str (:name node) " doesn't say why it exits") {})))
      (wipe! (:data node)))
    (start! context struck)))

(def ^:private bulk-bytes 65536)
(def ^:private bulk-messages 1200)
(def ^:private bulk-threads 8)

(defn- publish-bulk!
  "Stores 80 MB in a stream: more than a node keeps before it flushes its store and purges its logs."
  [connection stream]
  (let [pool (Executors/newFixedThreadPool bulk-threads)
        payload (apply str (repeat bulk-bytes "x"))]
    (try
      (run! deref (mapv (fn [_] (.submit pool ^Callable #(nats/publish connection (str stream ".bulk") {} payload (await/patient 20000)))) (range bulk-messages)))
      (finally (.shutdown pool)))))

(def ^:private bulk "BULK")

;; The others store so much meanwhile that their logs don't reach back to what the node had.
(defmethod strike! :away
  [_ {:keys [cluster replicas connection]} struck]
  (nats/create-stream! (connection) bulk replicas)
  (cluster/kill! cluster struck)
  (publish-bulk! (await/until! "a connection that is up" 5 #(doto (connection) (nats/followers bulk))) bulk))
(defmethod lift! :away
  [{:keys [back]} {:keys [connection current?] :as context} struck]
  (start! context struck)
  (await/until! "what was stored meanwhile is everywhere" back #(current? [bulk]))
  (nats/delete-stream! (connection) bulk))

(defn- set-replicas!
  [connection stream replicas]
  (let [config (:config (nats/api connection (str "STREAM.INFO." stream) ""))]
    (nats/api connection (str "STREAM.UPDATE." stream) (nats/json (assoc config :num_replicas replicas)) (await/patient 15000))))

(defmethod missing :replicas [_ {:keys [nodes]}]
  (when (= 1 (count nodes)) "there is one node"))
(defmethod strike! :replicas
  [{:keys [back]} {:keys [streams replicas connection]} _]
  (doseq [wanted [1 replicas]]
    (run! #(set-replicas! (connection) % wanted) streams)
    (doseq [stream streams]
      (await/until! (str wanted " replicas of " stream) back #(= (dec wanted) (count (nats/followers (connection) stream)))))))

(defmethod strike! :scale
  [{:keys [back]} {:keys [connection]} _]
  (run! deref (mapv (fn [stream]
                      (future (await/until! (str "the update of " stream) back #(many/reshape! (connection) {:stream stream :replicas 3}))))
                    many/streams))
  (doseq [stream many/streams]
    (await/until! (str "3 replicas of " stream) back #(= 3 (count (many/members (connection) stream))))))
