(ns tidemark.chaos.sites
  "Two clusters on loopback, :hub and :edge, each a JetStream domain. Every leaf node connection between them passes one of the
  :proxies, because the hub's nodes advertise those."
  (:require [clojure.java.io :as io]
            [clojure.string :as string]
            [tidemark.chaos.cluster :as cluster])
  (:import (io.tidemark.bench.server Cluster TcpProxy)))

(def other
  {:hub :edge, :edge :hub})

;; With the default, a half-open connection would last for minutes.
(def ^:private pings "ping_interval: \"5s\"\n")

(defn- address
  [port]
  (str "127.0.0.1:" port))

(defn- site
  [directory programs which ports leafnodes]
  (let [names (map #(str (name which) (inc %)) (range (count ports)))]
    (cluster/make {:directory (io/file directory)
                   :program (programs which)
                   :site (name which)
                   :names names
                   :listeners (map #(map address (:listeners %)) ports)
                   :settings (zipmap names (map #(str pings "leafnodes { " (leafnodes %) " }\n") ports))})))

(defn make
  "Describes both clusters, given the program of each and their size, and starts the proxies."
  [directory programs size]
  (let [[hub edge] (split-at size (for [[leaf proxied & listeners] (partition 5 (Cluster/freePorts (* 2 size 5)))]
                                    {:leaf leaf :proxied proxied :listeners listeners}))
        urls (string/join ", " (map #(str "nats-leaf://" (address (:proxied %))) hub))]
    {:hub (site directory programs :hub hub #(str "listen: " (address (:leaf %)) ", advertise: \"" (address (:proxied %)) "\""))
     :edge (site directory programs :edge edge (constantly (str "remotes: [{ urls: [" urls "] }]")))
     :proxies (mapv #(TcpProxy. (:proxied %) (:leaf %)) hub)}))

(defn nodes
  "The nodes of both clusters, by name."
  [{:keys [hub edge]}]
  (merge (:nodes hub) (:nodes edge)))

(defn names
  "The names of one cluster's nodes."
  [sites which]
  (keys (:nodes (sites which))))

(defn start!
  [{:keys [hub edge]}]
  (run! cluster/start-all! [hub edge]))

(defn close!
  [{:keys [hub edge proxies]}]
  (run! cluster/close! [hub edge])
  (run! TcpProxy/.close proxies))
