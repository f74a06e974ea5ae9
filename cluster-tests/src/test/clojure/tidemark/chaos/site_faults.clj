(ns tidemark.chaos.site-faults
  "The faults of two sites, and the nemesis that injects them in turn. A fault is a function that returns once it is lifted.
  The nemesis notes in the history:

    :strike   a fault begins
    :contact  what a copy says about its origin after a cut of so many :seconds
    :stuck    the copies haven't caught up after a fault; no further fault follows"
  (:require [clojure.string :as string]
            [tidemark.chaos.await :as await]
            [tidemark.chaos.cluster :as cluster]
            [tidemark.chaos.generator :as generator]
            [tidemark.chaos.groups :as groups]
            [tidemark.chaos.nats :as nats]
            [tidemark.chaos.sites :as sites]
            [tidemark.chaos.workload.copies :as copies])
  (:import (io.tidemark.bench.server TcpProxy TcpProxy$Side)))

(def ^:private answer-seconds 30)
(def ^:private catch-up-seconds 90)
(def ^:private sides {:edge TcpProxy$Side/CLIENT, :hub TcpProxy$Side/SERVER})
(def ^:private streams (concat copies/origins copies/copies))

(defn- connection
  [{:keys [sites connections]} {:keys [site]}]
  (nats/any-connected (map connections (sites/names sites site))))

(defn- info
  "A stream's info, once it has a leader."
  [run stream]
  (await/until! (str "the info of " (:name stream)) answer-seconds
                #(let [info (copies/info (connection run stream) stream)]
                   (when (or (nil? (:cluster info)) (:leader (:cluster info))) info))))

(defn- on-proxies!
  [run f]
  (run! f (get-in run [:sites :proxies])))

(defn- outage!
  [{:keys [seconds]}]
  (Thread/sleep (long (* 1000 seconds))))

(defn- disconnect!
  "Cuts the line for the length of an outage, and leaves it cut. Fails if a connection bypasses the proxies."
  [{:keys [sites] :as run}]
  (on-proxies! run TcpProxy/.cut)
  (await/until! "no leaf node connection is left" answer-seconds
                #(every? zero? (map cluster/leaf-connections (vals (sites/nodes sites)))))
  (outage! run))

(defn- cut
  [{:keys [note seconds] :as run}]
  (disconnect! run)
  (doseq [copy copies/copies
          state (copies/source-states (info run copy))]
    (note :contact (assoc state :copy (:name copy) :seconds seconds)))
  (on-proxies! run TcpProxy/.heal))

(defn- stall
  [receivers run]
  (doseq [receiver receivers]
    (on-proxies! run #(TcpProxy/.stall % (sides receiver))))
  (outage! run)
  (on-proxies! run TcpProxy/.heal))

(defn- lose-in-flight
  "One site receives nothing while its own messages still arrive. Then the line breaks, and all that was held back is lost."
  [site run]
  (on-proxies! run #(TcpProxy/.stall % (sides site)))
  (outage! run)
  (on-proxies! run TcpProxy/.cut)
  (on-proxies! run TcpProxy/.heal))

(defn- half-close
  "The input of one site ends at a random byte, usually within a message."
  [site {:keys [random] :as run}]
  (on-proxies! run #(TcpProxy/.halfClose % (sides site) (generator/below random 500)))
  (outage! run))

(defn- half-open
  [site run]
  (on-proxies! run #(TcpProxy/.halfOpen % (sides site)))
  (outage! run))

(defn- flap
  [{:keys [random seconds] :as run}]
  (dotimes [_ seconds]
    (on-proxies! run TcpProxy/.cut)
    (on-proxies! run TcpProxy/.heal)
    (Thread/sleep (long (generator/between random 200 2000)))))

(defn- leader
  [{:keys [sites] :as run} stream]
  (let [[only & more] (sites/names sites (:site stream))]
    (if more (get-in (info run stream) [:cluster :leader]) only)))

(defn- step-down
  "Every stream gets another leader."
  [{:keys [sites random] :as run}]
  (doseq [{:keys [name site] :as stream} streams]
    (groups/lead! (connection run stream) name (generator/pick random (remove #{(leader run stream)} (sites/names sites site))))))

(defn- take-down
  [{:keys [sites] :as run} site names signal]
  (cluster/stop! (sites site) names signal)
  (outage! run)
  (run! #(cluster/start! (sites site) %) names)
  (cluster/await-healthy (sites site) names))

(defn- stop-leader
  [signal site {:keys [random] :as run}]
  (take-down run site [(leader run (generator/pick random (filter #(= site (:site %)) streams)))] signal))

(defn- kill-all
  [site {:keys [sites] :as run}]
  (take-down run site (sites/names sites site) "KILL"))

(defn- purge
  "Destroys messages that were acknowledged but not copied, so the checker must report them as lost."
  [run]
  (disconnect! run)
  (doseq [origin copies/origins]
    (nats/api (connection run origin) (str "STREAM.PURGE." (:name origin)) ""))
  (on-proxies! run TcpProxy/.heal))

(def ^:private listed
  (concat [["cut" cut] ["stall" (partial stall [:hub :edge])] ["flap" flap] ["step-down" step-down]]
          (for [[kind fault] [["deaf" lose-in-flight] ["half-close" half-close] ["half-open" half-open]
                              ["restart" (partial stop-leader "TERM")] ["kill" (partial stop-leader "KILL")] ["kill-all" kill-all]]
                site [:hub :edge]]
            [(str kind "-" (name site)) (partial fault site)])))

(defn plan
  "The faults of these names, or all that clusters of this size can have: pairs of a name and a function."
  [names size]
  (let [possible (remove #(and (= 1 size) (= "step-down" (first %))) listed)
        by-name (into (sorted-map "purge" purge) possible)]
    (if names
      (mapv #(or (find by-name %) (throw (ex-info (str "no fault " % "; there are " (string/join ", " (keys by-name))) {}))) names)
      possible)))

(defn- await-copied
  "Waits until each origin has stored a further message, and its copies have that too. Returns whether they do."
  [run]
  (let [last-sequence #(get-in (info run %) [:state :last_seq])
        before (zipmap copies/origins (mapv last-sequence copies/origins))
        copied (fn [copy origin]
                 (let [request (nats/json {:last_by_subj (str (:name origin) ".>")})
                       {:keys [seq hdrs]} (:message (nats/api (connection run copy) (str "STREAM.MSG.GET." (:name copy)) request))]
                   (if (:mirror? copy)
                     seq
                     (parse-long (second (re-find #"Nats-Stream-Source: \S+ (\d+)" (nats/decoded {:data hdrs})))))))]
    (every? (fn [[copy origin]] (await/until catch-up-seconds #(< (before origin) (copied copy origin))))
            (for [copy copies/copies, origin (:from copy)] [copy origin]))))

(defn- recovered?
  [{:keys [note] :as run} after]
  (let [began (await/now)
        recovered (await-copied run)]
    (if recovered
      (println (format "%-16s copies caught up after %.1f s" after (- (await/now) began)))
      (note :stuck {:after after :copies (into {} (for [copy copies/copies] [(:name copy) (copies/source-states (info run copy))]))}))
    recovered))

(defn nemesis
  "Injects the faults of a plan for so many seconds each, and waits for the copies in between."
  [sites plan seconds]
  (fn [{:keys [note] :as run}]
    (let [run (assoc run :sites sites :seconds seconds)]
      (when (recovered? run "start")
        (loop [[[name fault] & more] plan]
          (note :strike {:fault name})
          (fault run)
          (when (and (recovered? run name) more)
            (recur more)))))))
