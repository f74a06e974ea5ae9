(ns tidemark.chaos.client
  "Carries operations out. A client is a function of a connection and an operation that returns the operation's value once
  it is done, and throws otherwise; here that becomes an outcome in a history."
  (:require [tidemark.chaos.await :as await]
            [tidemark.chaos.nats :as nats])
  (:import (clojure.lang ExceptionInfo)))

(def ^:private connect-seconds 15)

(def travellers
  "Connections that belong to no node: they go to another one when they lose theirs."
  ["traveller-1" "traveller-2" "traveller-3"])

(defn connect
  "Connections to some nodes, by name, and the travellers'."
  [nodes]
  (into {} (concat (for [{:keys [name url]} nodes] [name (await/until! url connect-seconds #(nats/connect url))])
                   (for [name travellers] [name (await/until! name connect-seconds #(nats/travel (map :url nodes)))]))))

(defn disconnect!
  [connections]
  (run! nats/close! (vals connections)))

(defn by-function
  "A client that has another one for each :f."
  [clients]
  (fn [connection operation]
    ((clients (:f operation)) connection operation)))

(defn outcome
  "Lets a client carry an operation out, and returns the event of its end. What changes nothing fails where its outcome is
  unknown: :idempotent names the functions of that kind."
  [client idempotent connection operation]
  (try
    (assoc operation :type :ok :value (client connection operation))
    (catch ExceptionInfo e
      (let [{:keys [outcome]} (ex-data e)]
        (assoc operation
               :type (if (or (= :refused outcome) (idempotent (:f operation))) :fail :info)
               :error (ex-message e))))
    (catch Exception e
      (assoc operation :type (if (idempotent (:f operation)) :fail :info) :error (str e)))))
