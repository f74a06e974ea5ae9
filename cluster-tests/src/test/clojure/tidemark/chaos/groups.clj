(ns tidemark.chaos.groups
  "The Raft groups of the streams under test: which stream gets one of its own and which shares one, and who leads them."
  (:require [tidemark.chaos.await :as await]
            [tidemark.chaos.nats :as nats]))

(def layouts
  "The streams of each test, by the option --groups, in the order of their creation."
  {"own" [:own] "shared" [:shared] "both" [:own :shared]})

(def ^:private neighbours-max 1000)
(def ^:private lead-seconds 30)

(defn- cluster-info
  [connection stream]
  (:cluster (nats/api connection (str "STREAM.INFO." stream) "" (await/patient 1000))))

(defn- group
  [connection stream]
  (await/until! (str "the group of " stream) lead-seconds #(:raft_group (cluster-info connection stream))))

(defn create-neighbours!
  "Creates quiet streams until the nodes carry so many groups that the next streams are placed as the layout says. Returns the
  names of their groups."
  [connections replicas layout]
  (let [neighbour #(str "NEIGHBOUR_" %)
        connection (first connections)]
    (loop [groups []]
      (let [n (count groups)
            _ (nats/create-stream! (nth connections (mod n (count connections))) (neighbour n) replicas)
            its (group connection (neighbour n))]
        (cond
          (some #{its} groups) (let [kept (- n (count (filter #{:own} layout)))]
                                 (run! #(nats/delete-stream! connection (neighbour %)) (range kept (inc n)))
                                 (set (take kept groups)))
          (< n neighbours-max) (recur (conj groups its))
          :else (throw (ex-info "streams don't share groups" {})))))))

(defn check-placement!
  "Throws unless a stream is in one of the neighbours' groups exactly if it is meant to be :shared."
  [connection neighbours stream placement]
  (when (and (seq neighbours)
             (not= (= :shared placement) (contains? neighbours (group connection stream))))
    (throw (ex-info (str stream " isn't in the kind of group that it is meant for: " (name placement)) {}))))

(defn lead!
  "Has a node lead a stream."
  [connection stream node]
  (let [leads? #(= node (:leader (cluster-info connection stream)))]
    (await/until! (str node " leads " stream) lead-seconds
                  #(or (leads?)
                       (do (nats/api connection (str "STREAM.LEADER.STEPDOWN." stream) (nats/json {:placement {:preferred node}}))
                           (await/until 1 leads?))))))

(defn common-leader!
  "Has the leader of the first stream lead the others too; returns its name."
  [connection [stream & others]]
  (let [leader (await/until! (str "a leader of " stream) lead-seconds #(:leader (cluster-info connection stream)))]
    (run! #(lead! connection % leader) others)
    leader))
