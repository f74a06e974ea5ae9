"""What `cluster-tests/stored write` stores: of each feature that leaves something of its own in a store directory, a little.

Nothing in it changes by itself within ten years, except the streams whose names begin with LIVE: only their configs are
compared. USES says what has to work with it afterwards; each step is a map:

  publish, headers, payload   a publish; `gives` are fields of its acknowledgement
  next, of                    a pull of one message from a consumer, which is then acked; `gives` is the payload
  message, in                 a stored message, as soon as it is there; `gives` is the payload
  new, in                     the next message that is stored on a subject; `gives` is the payload
  create                      creates a stream with this config; `gives` is its name

See https://github.com/nats-io/nats-architecture-and-design for what the headers mean.
"""

import base64
import json
import time

YEARS = 10 * 365 * 86400 * 10**9
FAR = "2099-01-01T00:00:00Z"


def fill(client, replicas):
    """Stores everything in the account of a client."""

    def stream(name, subjects, **more):
        client.api(f"STREAM.CREATE.{name}", {"name": name, "subjects": subjects, "num_replicas": replicas, "storage": "file",
                                             "retention": "limits", "duplicate_window": YEARS, **more})

    def consumer(stream_name, name, **more):
        client.api(f"CONSUMER.CREATE.{stream_name}.{name}", {"stream_name": stream_name, "action": "create", "config": {
            "name": name, "durable_name": name, "ack_policy": "explicit", "deliver_policy": "all", "replay_policy": "instant",
            "ack_wait": YEARS, **more}})

    messages(client, stream, consumer)
    queues(client, stream, consumer)
    buckets(client, stream)
    ends(client, stream)
    origins(client, stream)
    neighbours(client, stream, consumer)
    schedules(client, stream)
    unfinished(client, stream, consumer)
    copies(client, stream)
    scaled(client, stream, consumer, replicas)
    extensions(client, stream, replicas)


def messages(client, stream, consumer):
    stream("ORDERS", ["orders.>"], description="all orders", metadata={"team": "sales"}, allow_direct=True, first_seq=101)
    for i in range(120):
        headers = {"Nats-Msg-Id": f"o{i}"} if i % 3 == 0 else {"X-Kind": "plain", "X-Ümlaut": "ja"} if i % 3 == 1 else {}
        client.store(f"orders.{'eu' if i % 2 else 'us'}.{i % 7}", f"order {i}" * (i % 5 + 1), headers)
    client.store("orders.big", "0123456789abcdef" * 2000)
    for sequence in (105, 106, 107, 150):
        client.api("STREAM.MSG.DELETE.ORDERS", {"seq": sequence})
    client.api("STREAM.PURGE.ORDERS", {"filter": "orders.us.3"})

    consumer("ORDERS", "worker", max_deliver=5, max_ack_pending=500, metadata={"of": "sales"})
    for i, message in enumerate(client.pull("ORDERS", "worker", 30)):
        if i % 4 != 1:
            client.ack(message, "+TERM" if i % 10 == 0 else "+ACK")
    consumer("ORDERS", "eu", filter_subject="orders.eu.>", ack_policy="all")
    client.ack(client.pull("ORDERS", "eu", 10)[-1])
    consumer("ORDERS", "two", filter_subjects=["orders.eu.1", "orders.us.2"], deliver_policy="by_start_sequence", opt_start_seq=120)
    consumer("ORDERS", "pushed", deliver_subject="nobody.listens", deliver_policy="last_per_subject", filter_subject="orders.>",
             idle_heartbeat=5 * 10**9, flow_control=True)
    consumer("ORDERS", "paused", pause_until=FAR)
    consumer("ORDERS", "pinned", priority_groups=["front"], priority_policy="pinned_client", priority_timeout=YEARS)
    client.pull("ORDERS", "pinned", 2, group="front")
    consumer("ORDERS", "started-again")
    for message in client.pull("ORDERS", "started-again", 5):
        client.ack(message)
    client.api("CONSUMER.RESET.ORDERS.started-again", {"seq": 110})

    stream("GONE", ["gone"])
    client.store("gone", "a stream of the past")
    client.api("STREAM.DELETE.GONE")
    stream("GONE", ["gone"])
    client.store("gone", "its successor")
    stream("SEALED", ["sealed"])
    client.store("sealed", "the last word")
    client.api("STREAM.UPDATE.SEALED", client.api("STREAM.INFO.SEALED")["config"] | {"sealed": True})


def queues(client, stream, consumer):
    stream("WORK", ["work.*"], retention="workqueue", discard="new", max_msgs=1000, max_msg_size=10000)
    for i in range(30):
        client.store(f"work.{i % 3}", f"job {i}")
    consumer("WORK", "w0", filter_subject="work.0", backoff=[YEARS, YEARS], max_deliver=3)
    for message in client.pull("WORK", "w0", 7)[:5]:
        client.ack(message)

    stream("EVENTS", ["events.>"], retention="interest", storage="memory")
    consumer("EVENTS", "reader", filter_subject="events.a")
    for i in range(20):
        client.store(f"events.{'ab'[i % 2]}", str(i))
    for message in client.pull("EVENTS", "reader", 3):
        client.ack(message)

    stream("SMALL", ["small"], max_bytes=3000, max_msg_size=500, compression="s2")
    for i in range(60):
        client.store("small", f"{i:060d}")


def buckets(client, stream):
    stream("KV_config", ["$KV.config.>"], max_msgs_per_subject=5, discard="new", allow_rollup_hdrs=True, deny_delete=True,
           allow_direct=True, allow_msg_ttl=True, subject_delete_marker_ttl=YEARS)
    for i in range(40):
        client.store(f"$KV.config.key{i % 6}", f"value {i}")
    client.store("$KV.config.key1", "", {"KV-Operation": "DEL"})
    client.store("$KV.config.key2", "", {"KV-Operation": "PURGE", "Nats-Rollup": "sub"})

    stream("OBJ_files", ["$O.files.C.>", "$O.files.M.>"], discard="new", allow_rollup_hdrs=True, allow_direct=True)
    for part in ("the first half", "and the second"):
        client.store("$O.files.C.4kQ7", part)
    name = base64.urlsafe_b64encode(b"a file").decode()
    client.store(f"$O.files.M.{name}", json.dumps({"name": "a file", "bucket": "files", "nuid": "4kQ7", "size": 28, "chunks": 2}),
                 {"Nats-Rollup": "sub"})


def ends(client, stream):
    """Messages that end, come later, add up, or come together."""
    stream("SESSIONS", ["sessions.*"], allow_msg_ttl=True, subject_delete_marker_ttl=YEARS, max_age=YEARS)
    client.store("sessions.sue", "in", {"Nats-TTL": "90000h"})
    client.store("sessions.joe", "in", {"Nats-TTL": "never"})

    stream("ENDED", ["ended.*"], allow_msg_ttl=True, subject_delete_marker_ttl=YEARS, max_age=10**9,
           duplicate_window=10**9)
    client.store("ended.ann", "in")
    client.message("ENDED", 2)  # The marker that says that it ended.

    stream("HITS", ["hits.*"], allow_msg_counter=True, allow_direct=True)
    for amount in ("+5", "-2", "+123456789012345678901234567890"):
        client.store("hits.home", "", {"Nats-Incr": amount})

    stream("PLANS", ["plans.*"], allow_msg_schedules=True, allow_msg_ttl=True)
    client.store("plans.later", "late", {"Nats-Schedule": f"@at {FAR}", "Nats-Schedule-Target": "plans.done"})
    client.store("plans.yearly", "again", {"Nats-Schedule": "@every 80000h", "Nats-Schedule-Target": "plans.done"})
    client.store("plans.soon", "soon", {"Nats-Schedule": "@at 2020-01-01T00:00:00Z", "Nats-Schedule-Target": "plans.done"})
    client.message("PLANS", 4)  # What came of the third.

    stream("TOGETHER", ["together.*"], allow_atomic=True, allow_batched=True)
    for sequence, commit in ((1, {}), (2, {}), (3, {"Nats-Batch-Commit": "1"})):
        headers = {"Nats-Batch-Id": "whole", "Nats-Batch-Sequence": str(sequence), **commit}
        client.request(f"together.{sequence}", f"{sequence} of 3".encode(), list(headers.items()))


def origins(client, stream):
    """Streams that are made of others."""
    stream("ORIGIN", ["origin.*"], republish={"src": "origin.*", "dest": "seen.{{wildcard(1)}}"})
    stream("MIRROR", [], mirror={"name": "ORIGIN"})
    stream("TAKEN", ["taken.own"], sources=[
        {"name": "ORIGIN", "subject_transforms": [{"src": "origin.a", "dest": "taken.{{partition(3,1)}}.a"}]},
        {"name": "HITS", "filter_subject": "hits.none"}])
    stream("SORTED", ["in.*"], subject_transform={"src": "in.*", "dest": "in.{{partition(10,1)}}.{{wildcard(1)}}"})
    for i in range(10):
        client.store(f"origin.{'ab'[i % 2]}", f"origin {i}")
        client.store(f"in.{i}", f"sorted {i}")
    client.message("MIRROR", 10)
    client.message("TAKEN", 5)


def neighbours(client, stream, consumer):
    """Streams that share a Raft group, one that has left it, and consumers that no other server has."""
    for number in range(4):
        stream(f"MANY{number}", [f"many.{number}.*"])
        for i in range(12):
            client.store(f"many.{number}.{i % 3}", f"{i} of {number}")
    moved = client.api("STREAM.INFO.MANY0")
    if moved["config"]["num_replicas"] > 1:
        client.api("STREAM.UPDATE.MANY0", moved["config"] | {"num_replicas": 1})
        while client.api("STREAM.INFO.MANY0")["cluster"].get("replicas"):
            time.sleep(0.1)

    consumer("MANY1", "in-order", metadata={"tidemark.order": "subject"})
    client.ack(client.pull("MANY1", "in-order", 2)[0])
    stream("GIVEN-UP", ["given-up"])
    consumer("MANY2", "careful", metadata={"tidemark.dead-letters": "GIVEN-UP"})
    client.ack(client.pull("MANY2", "careful", 1)[0], "+TERM")
    client.message("GIVEN-UP", 1)


def schedules(client, stream):
    """Cron schedules that fire every second, in each kind of time zone."""
    stream("LIVE-CRON", ["cron.>"], allow_msg_schedules=True, allow_msg_ttl=True, max_msgs_per_subject=1)
    for name, zone in (("region", "Europe/Berlin"), ("offset", "+05:45"), ("local", "Local"), ("none", None)):
        headers = {"Nats-Schedule": "* * * * * *", "Nats-Schedule-Target": f"cron.tick.{name}"}
        client.store(f"cron.plan.{name}", name, headers | ({"Nats-Schedule-Time-Zone": zone} if zone else {}))
    client.store("cron.gauge", "sampled")
    client.store("cron.plan.sample", "", {
        "Nats-Schedule": "* * * * * *", "Nats-Schedule-Time-Zone": "America/New_York", "Nats-Schedule-Source": "cron.gauge",
        "Nats-Schedule-Target": "cron.tick.sample", "Nats-Schedule-TTL": "1h", "Nats-Schedule-Rollup": "sub"})
    client.store("cron.plan.yearly", "yearly", {
        "Nats-Schedule": "@yearly", "Nats-Schedule-Time-Zone": "Asia/Tokyo", "Nats-Schedule-Target": "cron.tick.yearly"})


def unfinished(client, stream, consumer):
    """Work in progress: redeliveries, a dead letter that waits for its stream, and a batch without a commit."""
    stream("RETRIED", ["retried.*"], description="Gr\u00fc\u00dfe \U0001f30a", allow_atomic=True)
    for i in range(6):
        client.store(f"retried.{i}", f"try {i}")
    consumer("RETRIED", "again", max_deliver=2)
    client.ack(client.pull("RETRIED", "again", 1)[0], "-NAK")
    client.ack(client.pull("RETRIED", "again", 1)[0], "-NAK")
    client.ack(client.pull("RETRIED", "again", 1)[0], "-NAK")
    client.pull("RETRIED", "again", 1)
    client.ack(client.pull("RETRIED", "again", 1)[0], f'-NAK {{"delay": {YEARS}}}')
    consumer("RETRIED", "overflow", priority_groups=["rest"], priority_policy="overflow", sample_freq="100%", headers_only=True)
    consumer("RETRIED", "not-durable", durable_name="", inactive_threshold=YEARS)
    stream("LATER", ["later"])
    consumer("RETRIED", "waits", metadata={"tidemark.dead-letters": "LATER"})
    client.api("STREAM.DELETE.LATER")
    client.ack(client.pull("RETRIED", "waits", 1)[0], "+TERM")
    client.request("retried.0", b"never committed", [("Nats-Batch-Id", "open"), ("Nats-Batch-Sequence", "1")])


def copies(client, stream):
    """A mirror of a work queue, which has a consumer there, and the sum of counters."""
    stream("QUEUE", ["queue"], retention="workqueue")
    stream("QUEUE-COPY", [], mirror={"name": "QUEUE"}, mirror_direct=True)
    for i in range(3):
        client.store("queue", f"queued {i}")
    client.message("QUEUE-COPY", 3)
    while client.api("STREAM.INFO.QUEUE")["state"]["messages"]:
        time.sleep(0.1)

    stream("VISITS", ["visits.*"], allow_msg_counter=True)
    stream("ALL-VISITS", [], allow_msg_counter=True, sources=[{"name": "VISITS"}])
    client.store("visits.home", "", {"Nats-Incr": "+7"})
    client.message("ALL-VISITS", 1)


def scaled(client, stream, consumer, replicas):
    """Streams of one replica that share groups; the last one leaves its group to get all replicas."""
    for number in range(5):
        stream(f"SOLO{number}", [f"solo.{number}"], num_replicas=1)
        for i in range(4):
            client.store(f"solo.{number}", f"{i} of solo {number}")
    consumer("SOLO4", "along")
    client.ack(client.pull("SOLO4", "along", 1)[0])
    client.api("STREAM.UPDATE.SOLO4", client.api("STREAM.INFO.SOLO4")["config"] | {"num_replicas": replicas})
    while sum(peer["current"] for peer in client.api("STREAM.INFO.SOLO4").get("cluster", {}).get("replicas", [])) < replicas - 1:
        time.sleep(0.1)
    client.store("solo.4", "4 of solo 4")


def extensions(client, stream, replicas):
    """A template with a stream, a hash chain, a message of several log entries, and a cancelled schedule."""
    client.api("STREAM.TEMPLATE.CREATE.CLIENTS", {"name": "CLIENTS", "max_streams": 2, "inactive_threshold": YEARS,
                                                  "config": {"subjects": ["client.*"], "num_replicas": replicas}})
    client.store("client.acme", "hello")
    stream("AUDIT", ["audit"], metadata={"tidemark.chain": "sha256"}, max_msgs=3)
    for i in range(5):
        client.store("audit", f"entry {i}")
    stream("LARGE", ["large"])
    client.store("large", "0123456789" * 300_000)
    client.store("plans.later", "called off")


USES = [
    {"publish": "client.acme", "payload": "again", "gives": {"stream": "CLIENTS_acme", "seq": 2}},
    {"publish": "client.zeta", "payload": "new", "gives": {"stream": "CLIENTS_zeta", "seq": 1}},
    {"publish": "audit", "payload": "entry 5", "gives": {"seq": 6}},
    {"publish": "many.0.1", "payload": "12 of 0", "gives": {"seq": 13}},
    {"publish": "many.3.1", "payload": "12 of 3", "gives": {"seq": 13}},
    {"next": "MANY1", "of": "in-order", "gives": "2 of 1"},
    {"next": "MANY2", "of": "careful", "gives": "1 of 2"},
    {"publish": "orders.eu.1", "headers": {"Nats-Msg-Id": "o117"}, "payload": "again", "gives": {"duplicate": True, "seq": 218}},
    {"publish": "orders.new", "payload": "fresh", "gives": {"seq": 222}},
    {"next": "ORDERS", "of": "eu", "gives": "order 23order 23order 23order 23"},
    {"next": "ORDERS", "of": "started-again", "gives": "order 9order 9order 9order 9order 9"},
    {"next": "WORK", "of": "w0", "gives": "job 21"},
    {"publish": "$KV.config.key3", "headers": {"Nats-Expected-Last-Subject-Sequence": "40"}, "payload": "new", "gives": {"seq": 43}},
    {"publish": "hits.home", "headers": {"Nats-Incr": "+1"}, "payload": "", "gives": {"val": "123456789012345678901234567894"}},
    {"publish": "origin.a", "payload": "origin 10", "gives": {"seq": 11}},
    {"message": 11, "in": "MIRROR", "gives": "origin 10"},
    {"message": 6, "in": "TAKEN", "gives": "origin 10"},
    {"publish": "together.1", "headers": {"Nats-Batch-Id": "one", "Nats-Batch-Sequence": "1", "Nats-Batch-Commit": "1"},
     "payload": "of one", "gives": {"seq": 4, "count": 1}},
    *({"new": f"cron.tick.{name}", "in": "LIVE-CRON", "gives": name} for name in ("region", "offset", "local", "none")),
    {"new": "cron.tick.sample", "in": "LIVE-CRON", "gives": "sampled"},
    {"next": "RETRIED", "of": "again", "gives": "try 3"},
    {"create": {"name": "LATER", "subjects": ["later"]}, "gives": "LATER"},
    {"message": 1, "in": "LATER", "gives": "try 0"},
    {"publish": "queue", "payload": "queued 3", "gives": {"seq": 4}},
    {"message": 4, "in": "QUEUE-COPY", "gives": "queued 3"},
    {"publish": "visits.home", "headers": {"Nats-Incr": "+1"}, "payload": "", "gives": {"val": "8"}},
    {"message": 2, "in": "ALL-VISITS", "gives": '{"val":"8"}'},
    {"publish": "solo.4", "payload": "5 of solo 4", "gives": {"seq": 6}},
    {"next": "SOLO4", "of": "along", "gives": "1 of solo 4"},
]
