(ns tidemark.chaos.workload.travel
  "Programs that know all nodes, as people write them: no retries, no options. Where nodes are restarted one after the other,
  none of their publishes and pulls fails, and hardly any waits."
  (:require [tidemark.chaos.await :as await]
            [tidemark.chaos.checker :as checker]
            [tidemark.chaos.client :as client]
            [tidemark.chaos.generator :as generator]
            [tidemark.chaos.history :as history]
            [tidemark.chaos.nats :as nats])
  (:import (io.nats.client Connection Message)
           (io.nats.client.api ConsumerConfiguration)
           (java.time Duration)))

(set! *warn-on-reflection* true)

(def ^:private consumer "traveller")
(def ^:private p99-seconds 1.0)
(def ^:private pull-seconds 10)

(defn- set-up!
  "Makes the consumer."
  [^Connection connection ^String stream]
  (-> (.getStreamContext connection stream)
      (.createOrUpdateConsumer (-> (ConsumerConfiguration/builder)
                                   (.durable consumer)
                                   (.filterSubject (str stream ".travel"))
                                   (.build)))))

(defn- send-one
  [stream]
  (fn [^Connection connection {:keys [value]}]
    (let [ack (-> (.jetStream connection) (.publish (str stream ".travel") (.getBytes (str value))))]
      [value (.getSeqno ack)])))

(defn- take-one
  "A pull that a change of leaders ends early brings nothing, as with nats-server."
  [stream]
  (fn [^Connection connection _]
    (let [begun (await/now)
          ^Message message (-> (.getStreamContext connection stream)
                               (.getConsumerContext consumer)
                               (.next (Duration/ofSeconds (await/patient pull-seconds))))]
      (cond
        message (do (.ack message) (parse-long (nats/text message)))
        (< (/ (await/patient pull-seconds) 2) (- (await/now) begun)) (throw (ex-info "no message, and no word" {}))))))

(defn- seconds
  [{:keys [time outcome]}]
  (/ (- (:time outcome) time) 1e9))

(defn- percentile
  [share values]
  (let [sorted (vec (sort values))]
    (when (seq sorted)
      (sorted (min (dec (count sorted)) (long (* share (count sorted))))))))

(defn check
  "Judges the history of travellers; valid where there are none."
  [history]
  (let [calls (filter :outcome (history/of (history/calls history) #{:send :take}))
        late (percentile 0.99 (map seconds calls))]
    (checker/verdict
     {:failed (for [{:keys [f node outcome] :as call} calls
                    :when (not= :ok (:type outcome))]
                {:f f :node node :after (seconds call) :error (:error outcome)})
      :late (when (and late (< (await/patient p99-seconds) late)) [late])}
     :calls (count calls)
     :p99-seconds late
     :longest-seconds (percentile 1 (map seconds calls)))))

(defn workload
  "Travellers that publish and pull."
  [{:keys [stream]}]
  (let [value (generator/counter)]
    {:generator (concat
                 (generator/on-each client/travellers 1 {:next (fn [_ _] {:f :send :value (value)}) :rest [10 30]})
                 (generator/on-each client/travellers 1 {:next (fn [_ _] {:f :take :value nil}) :rest [5 10]}))
     :client {:send (send-one stream)
              :take (take-one stream)}
     :set-up #(set-up! % stream)}))
