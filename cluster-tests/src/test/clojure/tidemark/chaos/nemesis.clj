(ns tidemark.chaos.nemesis
  "Faults. Each strikes some nodes, lasts for a while, and is lifted; what it did stands in the history as events of the
  process :nemesis:

    :strike  which nodes, which others are left, who led the stream; then :struck when it is done
    :leader  who leads, as a node says, whenever that changes
    :lift    and :lifted when it is done
    :writing every node's publishers get acks again; :current all replicas are current"
  (:require [tidemark.chaos.await :as await]
            [tidemark.chaos.cluster :as cluster]
            [tidemark.chaos.generator :as generator]
            [tidemark.chaos.history :as history]
            [tidemark.chaos.mishaps :as mishaps]
            [tidemark.chaos.nats :as nats]))

(def gap-seconds
  "For how long the nodes that a fault leaves alone may stand still."
  6)

(def faults
  "In the order in which `quick` has them. :whom is struck, :kind says how; :seconds is its least length; :back is within how
  many seconds after its end all nodes have to take writes again (three times what is expected)."
  [{:name "kill-follower" :title "kill -9 of a follower" :kind :kill :whom :follower :seconds 4 :back 30}
   {:name "kill-leader" :title "kill -9 of the leader" :kind :kill :whom :leader :seconds 4 :back 30}
   {:name "kill-all" :title "kill -9 of all" :kind :kill :whom :all :seconds 0 :back 60}
   {:name "pause-leader" :title "leader stopped for 5 s, resumed, read at once" :kind :pause :whom :leader :seconds 5 :back 15}
   {:name "cut-leader" :title "leader cut off, healed" :kind :cut :whom :leader :seconds 6 :back 15}
   {:name "mute-leader" :title "nobody hears the leader, healed" :kind :mute :whom :leader :seconds 6 :back 15}
   {:name "deaf-leader" :title "the leader hears nobody, healed" :kind :deaf :whom :leader :seconds 6 :back 15}
   {:name "halves" :title "halves: a follower cut off, healed" :kind :cut :whom :follower :seconds 6 :back 15}
   {:name "cut-all" :title "everyone alone, healed" :kind :cut :whom :all :seconds 5 :back 15}
   {:name "power-all" :title "power cut of all" :kind :power :whom :all :seconds 0 :back 60}
   {:name "wipe-follower" :title "a follower's disk wiped" :kind :wipe :whom :follower :seconds 2 :back 60}
   {:name "kill-power" :title "kill -9 of all, and a power cut once they serve" :kind :kill-power :whom :all :seconds 0 :back 60}
   {:name "full-leader" :title "the leader's disk full" :kind :full :whom :leader :seconds 6 :back 45}
   {:name "full-all" :title "all disks full" :kind :full :whom :all :seconds 6 :back 45}
   {:name "stall-leader" :title "the leader's disk hangs" :kind :stall :whom :leader :seconds 6 :back 30}
   {:name "sync-errors" :title "the leader's syncs fail" :kind :sync-errors :whom :leader :seconds 4 :back 60}
   {:name "copied-node" :title "a second process under the leader's name" :kind :copy :copied :leader :whom :none :seconds 4 :back 30}
   {:name "copied-cluster" :title "the whole configuration started twice" :kind :copy :copied :all :whom :none :seconds 4 :back 30}
   {:name "away" :title "a follower away while 80 MB are stored" :kind :away :whom :follower :seconds 0 :back 60}
   {:name "upgrade" :title "all stopped, another build started" :kind :upgrade :whom :all :seconds 0 :back 60}
   {:name "rolling-restart" :title "one node after the other restarted" :kind :roll :signal "TERM" :whom :each :seconds 0 :back 60}
   {:name "lame-duck" :title "the same by lame duck mode" :kind :roll :signal "USR2" :whom :each :seconds 0 :back 60}
   {:name "replicas" :title "one replica, and all again" :kind :replicas :whom :none :seconds 0 :back 60}
   {:name "replace" :title "a new node joins, the dead leader is removed; and back" :kind :replace :whom :leader :seconds 2 :back 90}])

(defn fault
  "The fault of a name; throws where there is none."
  [name]
  (or (first (filter #(= name (:name %)) faults))
      (throw (ex-info (str "no fault named " name) {}))))

(defn missing
  "What a fault needs and this cluster hasn't, in words; nil where it can be done."
  [{:keys [whom] :as fault} {:keys [nodes] :as cluster}]
  (if (and (= 1 (count nodes)) (#{:follower :each} whom))
    "there is one node"
    (mishaps/missing fault cluster)))

;; For how long nodes whose syncs are broken work like that before they are struck.
(def ^:private unsynced-millis 2000)

(defn- victims
  [{:keys [whom]} names leader random]
  (case whom
    :leader [leader]
    :follower [(generator/pick random (remove #{leader} names))]
    (:all :each) (vec names)
    :none []))

(defn- watch-leader
  "Notes who leads, as each node says, until the promise is kept."
  [{:keys [cluster stream note]} done]
  (doseq [{:keys [name] :as node} (cluster/nodes cluster)]
    (future
      (loop [known nil]
        (when-not (realized? done)
          (let [told (or (await/attempt #(cluster/leader node stream)) known)]
            (when (not= told known)
              (note :leader (assoc told :by name)))
            (deref done 25 nil)
            (recur told)))))))

(defn- connection
  "Any connection that is up."
  [{:keys [connections]}]
  (or (first (filter nats/connected? (vals connections)))
      (throw (ex-info "no node can be reached" {}))))

(defn- current?
  "Whether a stream's leader says that all others are with it, and they are voters of every group that they know."
  [{:keys [cluster connections replicas]} stream]
  (let [followers (some #(await/attempt (fn [] (nats/followers % stream)))
                        (filter nats/connected? (vals connections)))
        sizes (for [node (cluster/nodes cluster), [_ group] (cluster/groups node)]
                (:size group))]
    (and (= (dec replicas) (count followers))
         (every? #(and (:current %) (not (:offline %))) followers)
         (every? #{replicas} sizes))))

(defn- writing?
  "Whether each node has acked ten more writes than now."
  [{:keys [acked cluster]}]
  (let [counts #(into {} (map (juxt identity acked)) (keys (:nodes cluster)))
        before (counts)]
    (fn [] (every? (fn [[name n]] (< (+ n 10) (acked name))) before))))

(defn- await-delivery
  "Waits until a pull since the strike has brought messages at a node that was left alone, for as long as those may stand
  still. A worker pulls only when it has acked what it holds, which a short fault needn't see."
  [{:keys [events]} {:keys [kind]} {:keys [index] {:keys [survivors]} :value}]
  (when (and (seq survivors) (not= :full kind))
    (await/until gap-seconds #(seq (history/delivering (subvec (events) index) survivors)))))

(defn strike-and-lift
  "A nemesis for one fault: a function of the run's :cluster, :stream, :replicas, :connections, :random, (note f value),
  (events) and (acked node). Returns once everything is as before, or the bounds for that are past."
  [{:keys [seconds back] :as fault}]
  (fn [{:keys [cluster stream random note] :as run}]
    (let [names (keys (:nodes cluster))
          leader (:leader (await/until! "a leader" 20 #(let [told (cluster/leader (first (cluster/nodes cluster)) stream)]
                                                          (when (:leader told) told))))
          struck (victims fault names leader random)
          done (promise)
          current? (partial current? run)
          context (assoc run
                         :leader leader
                         :connection #(connection run)
                         :writing? #(writing? run)
                         :current? current?
                         :whole? #(and (every? cluster/healthy? (cluster/nodes cluster)) (current? stream)))]
      (watch-leader run done)
      (when (:unsynced? cluster)
        (run! #(cluster/break-syncs! % "") (cluster/nodes cluster))
        (deref done unsynced-millis nil))
      (try
        (let [survivors (vec (remove (set struck) names))
              strike (note :strike {:fault (:name fault) :victims struck :survivors survivors :leader leader})]
          (mishaps/strike! fault context struck)
          (note :struck nil)
          (deref done (long (* 1000 seconds)) nil)
          (await-delivery run fault strike))
        (note :lift nil)
        (let [lifted (await/now)
              left #(max 0 (- back (/ (- (await/now) lifted) @await/patience)))]
          (mishaps/lift! fault context struck)
          (note :lifted nil)
          (when (await/until (left) (writing? run))
            (note :writing nil))
          (when (await/until (left) #(current? stream))
            (note :current nil)))
        (finally (deliver done true))))))
