(ns tidemark.chaos.cluster
  "Nodes as processes of the distribution: on loopback, or on a network of their own; on the common file system, or on disks
  whose power can be cut."
  (:require [clojure.java.io :as io]
            [clojure.string :as string]
            [tidemark.chaos.await :as await]
            [tidemark.chaos.disk :as disk]
            [tidemark.chaos.nats :as nats]
            [tidemark.chaos.network :as network]
            [tidemark.chaos.preload :as preload]
            [tidemark.chaos.shell :as shell])
  (:import (java.io File)
           (java.net InetAddress ServerSocket URI)
           (java.net.http HttpClient HttpRequest HttpResponse$BodyHandlers)
           (java.time Duration)
           (java.util.concurrent TimeUnit)))

(def ^:private start-seconds 180)
(def ^:private stop-seconds 60)

(defn- free-ports
  [n]
  (let [sockets (vec (repeatedly n #(ServerSocket. 0 1 (InetAddress/getLoopbackAddress))))]
    (try
      (mapv #(.getLocalPort ^ServerSocket %) sockets)
      (finally (run! #(.close ^ServerSocket %) sockets)))))

(defn- listeners
  "Where the nodes listen: [client monitoring cluster raft-port] each. On a network, their ports are the usual ones, moved by
  as many as are given."
  [network count moved]
  (if network
    (for [n (range 1 (inc count))]
      [(str (network/client-address n) ":" (+ 4222 moved)) (str (network/client-address n) ":" (+ 8222 moved))
       (str (network/address n) ":" (+ 6222 moved)) (+ 7222 moved)])
    (for [[client monitor cluster raft] (partition 4 (free-ports (* 4 count)))]
      [(str "127.0.0.1:" client) (str "127.0.0.1:" monitor) (str "127.0.0.1:" cluster) raft])))

(defn- configuration
  [{:keys [routes first-program site settings]} name data [client monitor cluster raft]]
  (string/join "\n" [(str "server_name: " name)
                     (str "server_tags: [" name "]")
                     (str "listen: " client)
                     (str "http: \"" monitor "\"")
                     (str "jetstream { store_dir: \"" data "\"" (some->> site (str ", domain: ")) " }")
                     (if first-program "" "accounts { $SYS { users: [{ user: admin, password: admin }] } }")
                     (if (next routes)
                       (str "cluster { name: " (or site "chaos") ", listen: " cluster (some->> raft (str ", raft_port: "))
                            ", routes: [" (string/join ", " routes) "] }")
                       "")
                     (get settings name)]))

(defn- node
  "A node in a directory of its own."
  [{:keys [directory network disks? library first-program java-homes] :as options} name place [client monitor :as listeners]]
  (let [home (doto (io/file directory place) .mkdirs)
        data (doto (io/file home "data") .mkdirs)
        config (io/file home "node.conf")
        switches (io/file home "switches")
        disk (when disks? (disk/open! (io/file home "disk.ext4") data))]
    (spit config (configuration options name data listeners))
    {:name name
     :place place
     :url (str "nats://" client)
     :admin-url (when-not first-program (str "nats://admin:admin@" client))
     :monitor (str "http://" monitor)
     :config config
     :data data
     :log (io/file home "log")
     :disk disk
     :switches (when library (preload/switches switches))
     :environment (merge {}
                         (when library (preload/environment library switches))
                         (when-let [home (java-homes name)] {"JAVA_HOME" home}))
     :enter (if network (network/enter network name) [])}))

(defn make
  "Describes a cluster of :count nodes in a directory; nothing runs yet. The network is the name given to
  cluster-tests/network, nil for loopback. With a :library (see tidemark.chaos.preload), the nodes' syncs and clocks can be
  broken. The nodes take the homes of :javas in turn. If a :first-program is given, `renew!` changes from that to the :program.
  One of several clusters has a :site, which names it and its JetStream domain, and its nodes' :names, :listeners and further
  :settings by name."
  [{:keys [program first-program network disks? library javas count] :as options}]
  (let [where (or (:listeners options) (listeners network count 0))
        names (or (:names options) (map #(str "n" %) (range 1 (inc count))))
        options (assoc options
                       :routes (for [[_ _ cluster] where] (str "nats://" cluster))
                       :java-homes (zipmap names (cycle javas)))]
    {:program (atom (str (or first-program program)))
     :newest (str program)
     :network network
     :disks? disks?
     :breakable? (some? library)
     :javas javas
     :processes (atom {})
     :options options
     :nodes (into (sorted-map)
                  (for [[name listeners] (map vector names where)]
                    [name (node options name name listeners)]))}))

(defn copies
  "The same configuration a second time, as on other machines or in other containers: the names and the routes of these
  nodes, with empty directories and other ports."
  [{:keys [options nodes]} names]
  (let [{:keys [network]} options
        where (zipmap (keys nodes) (listeners network (count nodes) 100))]
    (for [name names]
      (node (assoc options :disks? false) name (str name "-again") (where name)))))

(defn stand-in
  "A node that the cluster doesn't know, on the machine of one that it does: another name, directory and ports."
  [{:keys [options nodes]} name]
  (let [where (zipmap (keys nodes) (listeners (:network options) (count nodes) 100))
        other (str name "-stand-in")]
    (assoc (node (assoc options :disks? false) other other (where name))
           :enter (:enter (nodes name)))))

(defn nodes
  "All nodes, or those of some names."
  ([cluster] (vals (:nodes cluster)))
  ([cluster names] (map (:nodes cluster) names)))

(defn start-node!
  "Starts what `make` or `copies` describes; doesn't wait."
  [{:keys [program processes]} {:keys [enter config ^File log place environment]}]
  (let [builder (ProcessBuilder. ^java.util.List (vec (concat enter [@program "-c" (str config)])))]
    (.putAll (.environment builder) environment)
    (.redirectErrorStream builder true)
    (.redirectInput builder (File. "/dev/null"))
    (.redirectOutput builder (java.lang.ProcessBuilder$Redirect/appendTo log))
    (swap! processes assoc place (.start builder))))

(defn start!
  "Starts a node by its name; doesn't wait."
  [cluster name]
  (start-node! cluster ((:nodes cluster) name)))

(defn- process
  ^Process [cluster place]
  (@(:processes cluster) place))

(defn- await-gone!
  [cluster places seconds]
  (doseq [^Process each (keep #(process cluster %) places)]
    (when-not (.waitFor each seconds TimeUnit/SECONDS)
      (throw (ex-info (str "process " (.pid each) " doesn't end") {}))))
  (swap! (:processes cluster) #(apply dissoc % places)))

(defn kill!
  "kill -9 of some nodes, all at once; waits until they are gone."
  [cluster places]
  (run! #(.destroyForcibly ^Process %) (keep #(process cluster %) places))
  (await-gone! cluster places (await/patient 30)))

(defn await-exit!
  "Waits until some nodes have exited by themselves."
  [cluster names]
  (await-gone! cluster names (await/patient stop-seconds)))

(defn recover
  "Runs the command `recover` on a node's machine, and returns {:exit :out}."
  [{:keys [program nodes]} name & arguments]
  (let [{:keys [enter config]} (nodes name)]
    (apply shell/run (concat enter [@program "recover" "-c" config] arguments))))

(defn renew!
  "From now on nodes start with the newest program."
  [{:keys [program newest]}]
  (reset! program newest))

(defn signal!
  "Sends a node a signal."
  [cluster name signal]
  (shell/run! "kill" "-s" signal (.pid (process cluster name))))

(defn limit-descriptors!
  "From now on a node can have so many file descriptors; with nil, as many as the system lets it."
  [cluster name limit]
  (let [prlimit (partial shell/run! "prlimit" "--pid" (.pid (process cluster name)))]
    (prlimit (str "--nofile=" (or limit (string/trim (prlimit "--nofile" "--output=HARD" "--noheadings" "--raw"))) ":"))))

(defn stop!
  "Ends some nodes with a signal, all at once, and waits until they are gone."
  [cluster names signal]
  (run! #(signal! cluster % signal) names)
  (await-gone! cluster names (await/patient stop-seconds)))

(def ^:private http
  (delay (-> (HttpClient/newBuilder) (.connectTimeout (Duration/ofMillis 500)) .build)))

(defn- page
  "A monitoring page of a node; throws unless there is an answer at once."
  [{:keys [monitor]} path]
  (let [request (-> (HttpRequest/newBuilder (URI. (str monitor path)))
                    (.timeout (Duration/ofSeconds (await/patient 5)))
                    .build)
        response (.send ^HttpClient @http request (HttpResponse$BodyHandlers/ofString))]
    (if (= 200 (.statusCode response))
      (.body response)
      (throw (ex-info (str path ": " (.statusCode response)) {})))))

(defn groups
  "What a node knows of its groups, by name: /raftz, with a checksum of their content where it is asked for."
  ([node] (groups node ""))
  ([node query] (apply merge (vals (nats/parse (page node (str "/raftz" query)))))))

(defn leaf-connections
  "The number of a node's leaf node connections."
  [node]
  (:leafnodes (nats/parse (page node "/leafz"))))

(defn leader
  "Who leads a stream, as a node knows it: {:leader name :term}; the name is nil where it knows of none."
  [node stream]
  (let [{:keys [leader term peers]} (get (groups node (str "?group=" stream)) (keyword stream))]
    {:leader (:name (get peers (keyword leader)))
     :term term}))

(defn contents
  "What these nodes hold of a stream's group, by name: the index up to which each has applied, and a checksum. Throws unless all
  have applied the same."
  [cluster names stream]
  (let [contents (into (sorted-map)
                       (for [{:keys [name] :as node} (nodes cluster names)]
                         [name (:content (get (groups node (str "?content=true&group=" stream)) (keyword stream)))]))]
    (if (apply = (map :index (vals contents)))
      contents
      (throw (ex-info "replicas have applied different indexes" contents)))))

(defn store-format
  "The format of a node's directory: the newest feature level of the build that ran on it last."
  [{:keys [data]}]
  (parse-long (second (re-find #"(?m)^format=(\d+)" (slurp (io/file data "jetstream" "format"))))))

(defn raised-level
  "The highest feature level to which a node says that it has raised the cluster; nil if none does."
  [cluster]
  (->> (nodes cluster)
       (mapcat #(re-seq #"the cluster has feature level (\d+) now" (slurp (:log %))))
       (map (comp parse-long second))
       sort
       last))

(defn healthy?
  [node]
  (page node "/healthz")
  true)

(defn await-healthy
  "Waits until these nodes serve; throws with the end of a log where one doesn't."
  [cluster names]
  (doseq [{:keys [name log] :as node} (nodes cluster names)]
    (await/until! (str name " serves") start-seconds #(healthy? node)
                  #(string/join "\n" (take-last 20 (string/split-lines (slurp log)))))))

(defn start-all!
  "Starts all nodes and waits until they serve."
  [cluster]
  (run! #(start! cluster %) (keys (:nodes cluster)))
  (await-healthy cluster (keys (:nodes cluster))))

(defn close!
  "Ends all nodes and takes their disks away."
  [cluster]
  (let [disks (keep :disk (nodes cluster))]
    (run! disk/thaw! disks)
    (kill! cluster (keys @(:processes cluster)))
    (run! disk/close! disks)))
