(ns tidemark.chaos.nats
  "NATS and the JetStream API as data: requests whose failures are thrown as ex-infos that say whether the outcome is
  certain (:outcome :refused) or not (:outcome :unknown)."
  (:require [tidemark.chaos.await :as await])
  (:import (io.nats.client Connection Connection$Status ErrorListener JetStreamStatusException Message Nats Options Options$Builder)
           (io.nats.client.impl Headers)
           (io.nats.client.support JsonParser JsonValue)
           (java.nio.charset StandardCharsets)
           (java.time Duration)
           (java.util.concurrent CompletableFuture ExecutionException TimeUnit TimeoutException)))

(set! *warn-on-reflection* true)

(def ^:private request-floor-millis 10000)
(def ^:private look-millis 250)
(def ^:private change-seconds 60)
(def ^:private no-stream 10059)

(defn connect
  "A connection to one node that comes back by itself, to that node only. Where it is down, nothing is kept to be sent
  later: what failed then was never sent."
  ^Connection [url]
  (Nats/connect (-> (Options$Builder.)
                    (.server url)
                    (.ignoreDiscoveredServers)
                    (.maxReconnects -1)
                    (.reconnectWait (Duration/ofMillis 100))
                    (.reconnectJitter (Duration/ofMillis 20))
                    (.reconnectBufferSize 0)
                    (.connectionTimeout (Duration/ofSeconds (await/patient 3)))
                    (.pingInterval (Duration/ofSeconds 60))
                    (.requestCleanupInterval (Duration/ofMillis request-floor-millis))
                    (.reportNoResponders)
                    (.errorListener (reify ErrorListener))
                    (.build))))

(defn travel
  "A connection as a program makes it that knows all nodes and sets no options: it goes to another one when it loses its own.
  Only its timeout, which is that of requests too, grows with the patience."
  ^Connection [urls]
  (Nats/connect (-> (Options$Builder.)
                    (.servers (into-array String urls))
                    (.maxReconnects -1)
                    (.connectionTimeout (.multipliedBy Options/DEFAULT_CONNECTION_TIMEOUT (await/patient 1)))
                    (.errorListener (reify ErrorListener))
                    (.build))))

(defn close!
  [^Connection connection]
  (.close connection))

(defn connected?
  [^Connection connection]
  (= Connection$Status/CONNECTED (.getStatus connection)))

(defn any-connected
  "One of some connections that is up; throws if none is."
  [connections]
  (or (first (filter connected? connections))
      (throw (ex-info "no node can be reached" {}))))

(defn parse
  "JSON, as Clojure's maps with keywords, vectors, strings, numbers and booleans."
  [text]
  (letfn [(data [^JsonValue value]
            (cond
              (.-map value) (into {} (map (fn [[k v]] [(keyword k) (data v)])) (.-map value))
              (.-array value) (mapv data (.-array value))
              :else (.-object value)))]
    (data (JsonParser/parse ^String text))))

(defn json
  "Maps, vectors, strings, keywords, numbers and booleans as JSON."
  [value]
  (let [joined #(apply str (interpose "," %))]
    (cond
      (map? value) (str "{" (joined (for [[k v] value] (str (json k) ":" (json v)))) "}")
      (vector? value) (str "[" (joined (map json value)) "]")
      (or (string? value) (keyword? value)) (str \" (name value) \")
      :else (str value))))

(defn- failure
  [outcome what cause]
  (ex-info (str what) {:outcome outcome} cause))

(defn- headers
  ^Headers [m]
  (let [result (Headers.)]
    (doseq [[k v] m]
      (.put result ^String k ^"[Ljava.lang.String;" (into-array String [(str v)])))
    result))

(defn- bytes-of
  ^bytes [^String text]
  (.getBytes text StandardCharsets/UTF_8))

(defn text
  "A message's payload."
  [^Message message]
  (String. (.getData message) StandardCharsets/UTF_8))

(defn header
  "A message's header, nil where it has none of that name."
  [^Message message name]
  (some-> (.getHeaders message) (.getFirst name)))

(defn- await-answer
  "Waits no longer than the connection lasts."
  [connection ^CompletableFuture answer millis]
  (let [deadline (+ (await/now) (/ millis 1000))]
    (loop []
      (or (try (.get answer look-millis TimeUnit/MILLISECONDS)
               (catch TimeoutException e
                 (when (or (< deadline (await/now)) (not (connected? connection)))
                   (throw e))))
          (recur)))))

(defn request
  "Sends a request and waits for its answer, a message."
  [^Connection connection ^String subject header-map body millis]
  (let [^CompletableFuture answer
        (try
          (.requestWithTimeout connection subject (headers header-map) (bytes-of body) (Duration/ofMillis millis))
          (catch IllegalStateException e (throw (failure :refused "not connected" e))))]
    (try
      (await-answer connection answer millis)
      (catch TimeoutException e (throw (failure :unknown "no answer" e)))
      (catch java.util.concurrent.CancellationException e (throw (failure :unknown "no answer" e)))
      (catch ExecutionException e
        (let [cause (.getCause e)]
          (throw (cond
                   (instance? JetStreamStatusException cause) (failure :refused "no responders" cause)
                   (instance? TimeoutException cause) (failure :unknown "no answer" cause)
                   :else (failure :unknown cause cause))))))))

(defn- without-error
  "An API's answer; its error is thrown, with its :code."
  [answer]
  (if-let [{:keys [err_code description]} (:error answer)]
    (throw (ex-info (str description) {:outcome :refused :code err_code}))
    answer))

(defn publish
  "Publishes a message and waits for its ack, {:seq … :duplicate …}."
  [connection subject header-map body millis]
  (without-error (parse (text (request connection subject header-map body millis)))))

(defn api
  "Asks the JetStream API, $JS.API.<what>."
  ([connection what body] (api connection what body (await/patient 5000)))
  ([connection what body millis]
   (without-error (parse (text (request connection (str "$JS.API." what) {} body millis))))))

(defn stream-config
  "That of a stream of everything below its own name."
  [stream replicas more]
  (merge {:name stream :subjects [(str stream ".>")] :num_replicas replicas :storage "file" :retention "limits" :allow_direct true}
         more))

(defn create-stream!
  "Creates a stream; asks until that is confirmed."
  ([connection stream replicas] (create-stream! connection stream replicas {}))
  ([connection stream replicas more]
   (await/until! (str "stream " stream) change-seconds
                 #(api connection (str "STREAM.CREATE." stream) (json (stream-config stream replicas more))))))

(defn delete-stream!
  "Deletes a stream; asks until that is confirmed, or the stream is gone."
  [connection stream]
  (await/until! (str "the deletion of " stream) change-seconds
                #(try (api connection (str "STREAM.DELETE." stream) "")
                      (catch clojure.lang.ExceptionInfo e
                        (or (= no-stream (:code (ex-data e))) (throw e))))))

(defn followers
  "What a stream's leader says of its other replicas."
  [connection stream]
  (get-in (api connection (str "STREAM.INFO." stream) "" (await/patient 1000)) [:cluster :replicas]))

(defn decoded
  "The payload of a message that an API answer holds."
  [{:keys [data]}]
  (String. (.decode (java.util.Base64/getDecoder) ^String data) StandardCharsets/UTF_8))

(defn pull
  "Asks a pull consumer for messages and calls (f message) for each of the answer, until the answer says that it is
  complete, or the request is over."
  [^Connection connection stream consumer {:keys [batch millis]} f]
  (let [inbox (.createInbox connection)
        subscription (.subscribe connection inbox)
        deadline (+ (System/currentTimeMillis) millis 500)]
    (try
      (.publish connection
                (str "$JS.API.CONSUMER.MSG.NEXT." stream "." consumer)
                inbox
                (bytes-of (json {:batch batch :expires (* millis 1000000)})))
      (loop [remaining batch]
        (let [rest-millis (- deadline (System/currentTimeMillis))
              ^Message message (when (and (pos? remaining) (pos? rest-millis))
                                 (.nextMessage subscription (Duration/ofMillis rest-millis)))]
          (when (and message (not (.isStatusMessage message)))
            (f message)
            (recur (dec remaining)))))
      (catch IllegalStateException e (throw (failure :refused "not connected" e)))
      (finally
        (try (.unsubscribe subscription) (catch IllegalStateException _ nil))))))

(defn delivered
  "What the reply subject of a delivered message tells."
  [^Message message]
  (let [tokens (.split (.getReplyTo message) "\\.")
        [delivered stream-sequence] (take-last 5 tokens)]
    {:seq (Long/parseLong stream-sequence)
     :attempt (Long/parseLong delivered)}))

(defn stored
  "Every message of a stream, in order: {:seq :subject :data :millis}. The consumer that reads them gets some more config."
  [connection stream more]
  (let [{:keys [messages]} (:state (api connection (str "STREAM.INFO." stream) ""))
        consumer (:name (api connection
                             (str "CONSUMER.CREATE." stream)
                             (json {:stream_name stream
                                    :config (merge {:ack_policy "none" :deliver_policy "all" :inactive_threshold 600000000000} more)})))
        found (volatile! [])]
    (loop [idle 0]
      (let [before (count @found)]
        (pull connection stream consumer {:batch (max 1 (min 500 (- messages before))) :millis 2000}
              (fn [^Message message]
                (vswap! found conj {:seq (:seq (delivered message))
                                    :subject (.getSubject message)
                                    :data (text message)
                                    :millis (-> message .metaData .timestamp .toInstant .toEpochMilli)})))
        (cond
          (>= (count @found) messages) @found
          (< idle 10) (recur (if (= before (count @found)) (inc idle) 0))
          :else (throw (failure :unknown (str "read " (count @found) " of " messages " messages") nil)))))))
