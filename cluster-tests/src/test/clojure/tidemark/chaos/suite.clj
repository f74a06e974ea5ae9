(ns tidemark.chaos.suite
  "The test of one fault: all workloads at once, on each of its streams."
  (:require [clojure.string :as string]
            [tidemark.chaos.checker :as checker]
            [tidemark.chaos.client :as client]
            [tidemark.chaos.cluster :as cluster]
            [tidemark.chaos.faults :as faults]
            [tidemark.chaos.measure :as measure]
            [tidemark.chaos.nats :as nats]
            [tidemark.chaos.nemesis :as nemesis]
            [tidemark.chaos.workload.clock :as clock]
            [tidemark.chaos.workload.ids :as ids]
            [tidemark.chaos.workload.jobs :as jobs]
            [tidemark.chaos.workload.many :as many]
            [tidemark.chaos.workload.register :as register]
            [tidemark.chaos.workload.set :as set]
            [tidemark.chaos.workload.travel :as travel]))

(def check
  "Judges the history of one stream."
  (checker/compose {:set set/check
                    :ids ids/check
                    :jobs jobs/check
                    :register register/check
                    :travel travel/check
                    :clock clock/check
                    :many many/check
                    :replicas measure/check-replicas
                    :service measure/check-service
                    :majority measure/check-majority
                    :fullness measure/check-fullness
                    :isolation measure/check-isolation
                    :level measure/check-level
                    :recovery measure/check-recovery}))

(defn- whole-stream
  "The workload that reads a stream and its replicas at the end."
  [{:keys [stream nodes]}]
  {:final [[:stored (fn [connection _] {:messages (nats/stored connection stream {})})]
           [:replicas (fn [_ cluster] (cluster/contents cluster nodes stream))]]})

(defn- workloads
  "The many streams are judged with the last stream of a test."
  [fault last?]
  (cond-> [set/workload jobs/workload register/workload whole-stream
           ;; The one needs a long duplicate window, the other a short one.
           (if (faults/has? fault :clock) clock/workload ids/workload)]
    (faults/has? fault :roll :rolling-upgrade) (conj travel/workload)
    (and last? (:many fault)) (conj (partial many/workload (:many fault)))))

(defn- stream-test
  [fault nodes placement last?]
  (let [stream (string/upper-case (string/replace (str (:name fault) "_" (name placement)) #"[-+]" "_"))
        all (map #(% {:stream stream :nodes nodes}) (workloads fault last?))
        each (fn [step] (fn [connection] (run! #(% connection) (keep step all))))]
    {:name stream
     :placement placement
     :config (apply merge (when (faults/has? fault :time-zones) {:allow_msg_schedules true :allow_rollup_hdrs true})
                    (map :config all))
     :generator (mapcat :generator all)
     :client (client/by-function (apply merge (map :client all)))
     :idempotent (into #{} (mapcat :idempotent) all)
     :set-up (each :set-up)
     :settled? (fn [connection] (every? #(% connection) (keep :settled? all)))
     :final (mapcat :final all)
     :tear-down (each :tear-down)}))

(defn chaos-test
  "The test of a fault, see tidemark.chaos.runner. The layout is one of tidemark.chaos.groups."
  [fault seed nodes layout]
  {:seed seed
   :streams (mapv #(stream-test fault nodes % (= % (peek layout))) layout)
   :nemesis (nemesis/strike-and-lift fault)})
