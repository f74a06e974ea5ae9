(ns tidemark.chaos.faults
  "The list of faults. A fault is a map:

    :parts    what is done, in this order, and later undone in the same order
    :seconds  how long it lasts at least
    :serves   within how many seconds the nodes that run have to acknowledge writes again, while the fault lasts
    :back     within how many seconds after its end all nodes have to take writes again (three times what is expected)
    :many     :still or :reshaped, see tidemark.chaos.workload.many

  A part is a map, too:

    :kind     how it is done, see tidemark.chaos.mishaps
    :whom     :leader, :follower (one that no earlier part has struck), :followers, :same (as the part before), :first,
              :all, :each (one after the other) or :none
    :settle   seconds between this part and the next
    :brief    it is undone before :serves begins to count"
  (:require [clojure.string :as string]
            [tidemark.chaos.generator :as generator]))

(def ^:private month-seconds (* 30 24 3600))

(defn- single
  [name title part & {:as more}]
  (merge {:name name :title title :parts [part]} more))

(def ^:private singles
  [(single "kill-follower" "kill -9 of a follower" {:kind :kill :whom :follower} :seconds 2 :back 30)
   (single "kill-leader" "kill -9 of the leader" {:kind :kill :whom :leader} :seconds 4 :back 30)
   (single "kill-all" "kill -9 of all" {:kind :kill :whom :all} :back 60)
   (single "pause-leader" "leader stopped for 5 s, resumed, read at once" {:kind :pause :whom :leader} :seconds 5 :back 15)
   (single "cut-leader" "leader cut off, healed" {:kind :cut :whom :leader} :seconds 6 :back 15)
   (single "mute-leader" "nobody hears the leader, healed" {:kind :mute :whom :leader} :seconds 6 :back 15)
   (single "deaf-leader" "the leader hears nobody, healed" {:kind :deaf :whom :leader} :seconds 6 :back 15)
   (single "halves" "halves: a follower cut off, healed" {:kind :cut :whom :follower} :seconds 6 :back 15)
   (single "cut-all" "everyone alone, healed" {:kind :cut :whom :all} :seconds 5 :back 15)
   (single "power-all" "power cut of all" {:kind :power :whom :all} :back 60)
   (single "wipe-follower" "a follower's disk wiped" {:kind :wipe :whom :follower} :seconds 2 :back 60)
   (single "kill-power" "kill -9 of all, and a power cut once they serve" {:kind :kill-power :whom :all} :back 60)
   (single "full-leader" "the leader's disk full" {:kind :full :whom :leader} :seconds 6 :back 45)
   (single "full-all" "all disks full" {:kind :full :whom :all} :seconds 6 :back 45)
   (single "stall-leader" "the leader's disk hangs" {:kind :stall :whom :leader} :seconds 6 :back 30)
   (single "sync-errors" "the leader's syncs fail" {:kind :sync-errors :whom :leader} :seconds 4 :back 60)
   (single "copied-node" "a second process under the leader's name" {:kind :copy :copied :leader :whom :none} :seconds 2 :back 30)
   (single "copied-cluster" "the whole configuration started twice" {:kind :copy :copied :all :whom :none} :seconds 2 :back 30)
   (single "away" "a follower away while 80 MB are stored" {:kind :away :whom :follower} :back 60)
   (single "rolling-upgrade" "one node after the other gets the new build" {:kind :rolling-upgrade :whom :each} :back 60)
   (single "upgrade" "all stopped, another build started" {:kind :upgrade :whom :all} :back 60)
   (single "rolling-restart" "one node after the other restarted" {:kind :roll :signal "TERM" :whom :each} :back 60)
   (single "lame-duck" "the same by lame duck mode" {:kind :roll :signal "USR2" :whom :each} :back 60)
   (single "replicas" "one replica, and all again" {:kind :replicas :whom :none} :back 60)
   (single "replace" "a new node joins, the dead leader is removed; and back" {:kind :replace :whom :leader} :seconds 2 :back 90)
   (single "lose-majority" "the followers are lost; the recovery is interrupted; they come back, and are wiped"
           {:kind :lose :whom :followers} :seconds 2 :back 120)
   (single "clock-ahead" "the leader's clock jumps a month ahead" {:kind :clock :offset month-seconds :whom :leader} :seconds 6 :back 15)
   (single "clock-back" "the leader's clock jumps a month back" {:kind :clock :offset (- month-seconds) :whom :leader} :seconds 6 :back 15)
   (single "time-zones" "each Java leads, and is given a zone that not all know" {:kind :time-zones :whom :none} :back 30)])

(def ^:private compounds
  [{:name "clock-elected" :title "a follower starts with its clock a month ahead, and is elected" :seconds 6 :back 30
    :parts [{:kind :clock :offset month-seconds :whom :follower} {:kind :restart :whom :same} {:kind :lead :whom :same}]}
   {:name "slow-election" :title "syncs take 1 s, and the leader is killed" :serves 45 :back 60
    :parts [{:kind :slow :millis 1000 :whom :all :settle 3} {:kind :kill :whom :leader}]}
   {:name "scale-many" :title "30 streams get more replicas at once; their first node is killed" :many :still :seconds 3 :back 90
    :parts [{:kind :scale :whom :none} {:kind :kill :whom :first}]}
   {:name "reshape-many" :title "30 streams are scaled and moved; a power cut and a partition" :many :reshaped :seconds 5 :back 90
    :parts [{:kind :wait :whom :none :settle 4} {:kind :power :whom :leader} {:kind :cut :whom :follower}]}
   ;; Late: a node whose store couldn't flush meanwhile may restart itself half a minute later.
   {:name "no-descriptors" :title "the leader is killed while the others can open no file" :seconds 3 :serves 20 :back 30
    :parts [{:kind :descriptors :whom :followers :brief true} {:kind :kill :whom :leader}]}])

(def ^:private pairable
  "The parts of which any two make a fault, by name."
  (into (sorted-map
         "clock" {:kind :clock :offset month-seconds}
         "slow" {:kind :slow :millis 300})
        (for [kind [:kill :pause :cut :mute :deaf :power :wipe :full :stall :sync-errors :descriptors]]
          [(name kind) {:kind kind}])))

(defn- pair
  "Two faults at once, the first on the leader and the second on a follower; nil unless there is such a pair."
  [one other]
  ;; Two lost disks are more than three replicas promise to survive.
  (when (and (pairable one) (pairable other) (not= "wipe" one other))
    {:name (str one "+" other)
     :title (str "at once: " one " (leader) and " other " (follower)")
     :parts [(assoc (pairable one) :whom :leader) (assoc (pairable other) :whom :follower)]
     :seconds 5
     :back 60}))

(def ^:private pairs
  (for [one (keys pairable), other (keys pairable), :let [fault (pair one other)], :when fault]
    fault))

(def listed
  "In the order of `quick`. Nodes are replaced last: from then on, new streams prefer to share the groups that one node leads, and
  the streams of a fault would share one with each other."
  (sort-by #(contains? #{"replace" "lose-majority"} (:name %)) (concat singles [(pair "mute" "pause") (pair "kill" "stall")] compounds)))

(defn named
  "The fault of a name; throws if there is none."
  [name]
  (or (first (filter #(= name (:name %)) (concat listed pairs)))
      (throw (ex-info (str "no fault named " name "; there are " (string/join ", " (map :name listed))
                           ", and A+B for two of " (string/join ", " (keys pairable)))
                      {}))))

(defn draw
  "A fault at random: as often a pair as a listed one."
  [random]
  (generator/pick random (generator/pick random [listed pairs])))

(defn has?
  "Whether a fault has a part of one of these kinds."
  [{:keys [parts]} & kinds]
  (boolean (some (comp (set kinds) :kind) parts)))

(defn aimed
  "A fault's parts, each with the names of its :nodes."
  [{:keys [parts]} names leader random]
  (reduce (fn [earlier {:keys [whom] :as part}]
            (let [followers (remove #{leader} names)]
              (conj earlier (assoc part :nodes (case whom
                                                 :leader [leader]
                                                 :follower [(generator/pick random (remove (set (mapcat :nodes earlier)) followers))]
                                                 :followers (vec followers)
                                                 :same (:nodes (peek earlier))
                                                 :first [(first names)]
                                                 (:all :each) (vec names)
                                                 :none [])))))
          []
          parts))

(defn victims
  "The nodes that aimed parts keep from serving as usual. A wrong clock is no excuse."
  [parts]
  (vec (distinct (mapcat :nodes (remove (comp #{:clock} :kind) parts)))))

(defn survivors
  "The nodes that have to go on serving: all but the victims, if they are a majority."
  [parts names]
  (let [left (vec (remove (set (victims parts)) names))]
    (if (< (count names) (* 2 (count left))) left [])))
