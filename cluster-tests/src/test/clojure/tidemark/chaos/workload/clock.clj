(ns tidemark.chaos.workload.clock
  "Time in a stream that has a max_age and a short duplicate window. Each thread publishes again and again under one message
  id. Whatever one node's clock says, nothing expires early, timestamps stay near the true time, and the window ends neither
  early nor late. The true time is this process' own, taken before and after each publish: a slow machine widens that
  interval, and needs no patience."
  (:require [tidemark.chaos.checker :as checker]
            [tidemark.chaos.history :as history]
            [tidemark.chaos.nats :as nats]))

(def ^:private window-millis 3000)
(def ^:private tolerance-millis 2000)
(def ^:private max-age-millis (* 7 24 3600 1000))
(def ^:private publish-millis 1000)

(defn- stamp
  [stream]
  (fn [connection {{:keys [id]} :value}]
    (let [from (System/currentTimeMillis)
          {:keys [seq duplicate]} (nats/publish connection (str stream ".clock") {"Nats-Msg-Id" id} id publish-millis)]
      {:id id :seq seq :duplicate (boolean duplicate) :from from :to (System/currentTimeMillis)})))

(defn- originals
  "The messages that answers tell of, in order. Each was stored after :from (nil if its own ack was lost) and before :to, and
  its id was still known at :known."
  [answers]
  (for [[seq answers] (sort-by key (group-by :seq answers))]
    {:seq seq
     :id (:id (first answers))
     :from (:from (first (remove :duplicate answers)))
     :to (apply min (map :to answers))
     :known (apply max (map :from answers))}))

(defn check
  "Judges the history of time in a stream; valid if there is none."
  [history]
  (let [messages (originals (map history/answer (history/of (history/calls history) #{:stamp} #{:ok})))
        stored (into {} (map (juxt :seq identity)) (checker/stored history "clock"))]
    (checker/verdict
     {:lost (remove #(= (:id %) (:data (stored (:seq %)))) messages)
      :misdated (for [{:keys [seq from to] :as message} messages
                      :let [millis (:millis (stored seq))]
                      :when (and millis (not (<= (- (or from millis) tolerance-millis) millis (+ to tolerance-millis))))]
                  (assoc message :stamped millis))
      :window-too-long (filter #(< (+ window-millis tolerance-millis) (- (:known %) (:to %))) messages)
      :window-too-short (for [same-id (vals (group-by :id messages))
                              [earlier later] (partition 2 1 same-id)
                              :when (and (:from earlier) (< (- (:to later) (:from earlier)) (- window-millis tolerance-millis)))]
                          [earlier later])}
     :stored (count messages))))

(defn workload
  "Publishes under a few ids."
  [{:keys [stream nodes]}]
  {:config {:max_age (* max-age-millis 1000000) :duplicate_window (* window-millis 1000000)}
   :generator (for [node nodes, n (range 4)]
                {:node node :next (fn [_ _] {:f :stamp :value {:id (str node "-" n)}}) :rest [200 600] :rare true})
   :client {:stamp (stamp stream)}})
