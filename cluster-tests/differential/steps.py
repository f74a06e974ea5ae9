"""Chooses the random steps of `generate`. No step depends on time: every timeout and TTL is longer than a run."""

import dataclasses
import json
import random
from typing import Any

Json = dict[str, Any]
Headers = list[tuple[str, str]]

HOUR = 3600 * 10**9
STREAMS = ("A", "B")
PUSHED = "p"
CONSUMERS = ("c", "d", "e", PUSHED)
TOKENS = ("x", "y", "z.1", "z.2")
COPY = "COPY"


@dataclasses.dataclass
class Request:
    subject: str
    body: str = ""
    headers: Headers | None = None

    def __str__(self) -> str:
        return " ".join([self.subject, self.body, *(f"{name}:{value}" for name, value in self.headers or [])])


@dataclasses.dataclass
class Batch:
    """A request that several messages answer, up to a status or to `count` messages: a pull or a batched direct get."""

    subject: str
    body: str
    count: int

    def __str__(self) -> str:
        return f"{self.subject} {self.body}"


@dataclasses.dataclass
class Ack:
    """Answers the message that was delivered as number `index` of the run."""

    index: int
    body: str


Step = Request | Batch | Ack


def api(subject: str, body: Json | None = None) -> Request:
    return Request(f"$JS.API.{subject}", "" if body is None else json.dumps(body))


def pull(consumer: Json, count: int) -> Batch:
    group = {"group": "g"} if "priority_groups" in consumer["config"] else {}
    return Batch(f"$JS.API.CONSUMER.MSG.NEXT.{consumer['stream_name']}.{consumer['name']}", json.dumps({"batch": count, "no_wait": True, **group}), count)


class Steps:
    """Chooses each step from a seed and from the infos that nats-server gave after the previous step."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.streams: dict[str, Json] = {}
        self.consumers: dict[tuple[str, str], Json] = {}
        # the stream and consumer of each delivery; None once the consumer was reset or deleted
        self.deliveries: list[tuple[str, str] | None] = []
        self.batches = 0

    def next(self) -> list[Step]:
        """A few steps that belong together."""
        stream = self.random.choice(STREAMS if self.chance(0.3) else STREAMS[:1])
        if stream not in self.streams:
            return [api(f"STREAM.CREATE.{stream}", self.stream_config(stream))]
        weights = {
            self.publish: 30, self.publish_batch: 3, self.pull: 16, self.ack: 16, self.put_consumer: 9, self.change_consumer: 4,
            self.purge: 3, self.delete_message: 4, self.get: 5, self.direct_get: 5, self.update_stream: 3, self.copy: 1, self.other: 2,
        }
        return self.random.choices(list(weights), list(weights.values()))[0](stream) or self.publish(stream)

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def some(self, options: dict[str, tuple[float, list[Any]]]) -> Json:
        """Each field with its probability and one of its values."""
        return {name: self.random.choice(values) for name, (probability, values) in options.items() if self.chance(probability)}

    def subject(self, stream: str) -> str:
        return f"{stream}.{self.random.choice(TOKENS)}"

    def filter(self, stream: str) -> str:
        return f"{stream}.{self.random.choice((*TOKENS, '*', 'z.*', '>'))}"

    def sequence(self, stream: str) -> int:
        state = self.streams[stream]["state"]
        return self.random.randint(max(1, state["first_seq"] - 1), max(1, state["last_seq"] + 1))

    def limits(self) -> Json:
        return self.some({
            "max_msgs": (0.25, [-1, 3, 8]), "max_bytes": (0.1, [-1, 400, 1000]), "max_msgs_per_subject": (0.25, [-1, 1, 3]),
            "max_msg_size": (0.1, [-1, 60]), "max_consumers": (0.05, [2]), "discard": (0.25, ["old", "new"]),
            "discard_new_per_subject": (0.04, [True]), "deny_delete": (0.04, [True]), "deny_purge": (0.04, [True]),
            "allow_rollup_hdrs": (0.5, [True]), "allow_msg_ttl": (0.3, [True]), "allow_atomic": (0.5, [True]), "allow_direct": (0.7, [True]),
        })

    def stream_config(self, stream: str) -> Json:
        return {"name": stream, "subjects": [f"{stream}.>"], **self.limits(), **self.some({
            "retention": (0.5, ["interest", "workqueue"]), "storage": (0.25, ["memory"]), "first_seq": (0.1, [100]),
            "compression": (0.1, ["s2"]), "allow_msg_counter": (0.05, [True]), "allow_msg_schedules": (0.1, [True]),
            "subject_transform": (0.1, [{"src": f"{stream}.z.*", "dest": f"{stream}.y"}]),
            "republish": (0.15 if stream == "A" else 0, [{"src": "A.z.*", "dest": "B.z.{{wildcard(1)}}"}]),
        })}

    def update_stream(self, stream: str) -> list[Step]:
        changes = dict(self.random.sample(sorted(limits.items()), min(2, len(limits)))) if (limits := self.limits()) else {}
        rare = self.some({"retention": (0 if COPY in self.streams else 0.15, ["limits", "interest"]), "sealed": (0.03, [True])})
        return [api(f"STREAM.UPDATE.{stream}", {**self.streams[stream]["config"], **changes, **rare})]

    def copy(self, stream: str) -> list[Step]:
        """A mirror or a source, of a stream that doesn't remove a message before it can be copied."""
        config = self.streams[stream]["config"]
        if COPY in self.streams or config["retention"] != "limits":
            return []
        origin = {"name": stream, **self.some({"filter_subject": (0.3, [self.filter(stream)]), "opt_start_seq": (0.2, [self.sequence(stream)])})}
        return [api(f"STREAM.CREATE.{COPY}", {"name": COPY, **({"mirror": origin} if self.chance(0.5) else {"sources": [origin]})})]

    def publish(self, stream: str) -> list[Step]:
        if self.streams[stream]["config"].get("allow_msg_counter") and self.chance(0.9):
            return [Request(self.subject(stream), "", [("Nats-Incr", self.random.choice(["+1", "-7", "x"]))])]
        last = self.streams[stream]["state"]["last_seq"]
        special = self.random.choice([
            {"Nats-Msg-Id": self.random.choice("ijk")}, {"Nats-Msg-Id": self.random.choice("ijk")}, {"Nats-Rollup": self.random.choice(["sub", "all"])},
            {"Nats-Expected-Last-Sequence": self.random.choice([last, last + 1])}, {"Nats-Expected-Last-Subject-Sequence": self.random.choice([0, last])},
            {"Nats-Expected-Last-Subject-Sequence": last, "Nats-Expected-Last-Subject-Sequence-Subject": self.filter(stream)},
            {"Nats-Expected-Last-Msg-Id": self.random.choice("ijk")}, {"Nats-Expected-Stream": self.random.choice(STREAMS)},
            {"Nats-TTL": self.random.choice(["1h", "never", "soon"])}, {"Nats-Schedule": "@at 2200-01-01T00:00:00Z", "Nats-Schedule-Target": f"{stream}.t"},
            {"Nats-Incr": "+1"}, {"Color": "red"},
        ])
        headers = [(name, str(value)) for name, value in special.items()] if self.chance(0.4) else None
        return [Request(self.subject(stream), "m" * self.random.choice([0, 5, 70]), headers)]

    def publish_batch(self, stream: str) -> list[Step]:
        if COPY in self.streams or any(name == PUSHED for _, name in self.consumers):
            return []  # limits may remove a batch's first messages before they are copied or pushed
        self.batches += 1
        size = self.random.randint(1, 4)
        steps: list[Step] = []
        for number in range(1, size + 1):
            headers = [("Nats-Batch-Id", f"b{self.batches}"), ("Nats-Batch-Sequence", str(number + self.chance(0.05)))]
            headers += [("Nats-Batch-Commit", self.random.choice(["1", "1", "eob"]))] if number == size else []
            steps.append(Request(self.subject(stream), "batch", headers))
        return steps

    def purge(self, stream: str) -> list[Step]:
        bound = self.random.choice([{}, {"seq": self.sequence(stream)}, {"keep": self.random.randint(1, 3)}])
        return [api(f"STREAM.PURGE.{stream}", {**bound, **self.some({"filter": (0.6, [self.filter(stream)])})})]

    def delete_message(self, stream: str) -> list[Step]:
        return [api(f"STREAM.MSG.DELETE.{stream}", {"seq": self.sequence(stream), "no_erase": self.chance(0.8)})]

    def selector(self, stream: str) -> Json:
        return self.random.choice([
            {"seq": self.sequence(stream)}, {"last_by_subj": self.filter(stream)}, {"seq": self.sequence(stream), "next_by_subj": self.filter(stream)},
        ])

    def get(self, stream: str) -> list[Step]:
        return [api(f"STREAM.MSG.GET.{stream}", self.selector(stream))]

    def direct_get(self, stream: str) -> list[Step]:
        if not self.streams[stream]["config"]["allow_direct"] or COPY in self.streams:
            return []  # in nats-server, a mirror may answer too
        if self.chance(0.5):
            return [api(f"DIRECT.GET.{stream}", self.selector(stream))]
        several = self.random.choice([{"seq": self.sequence(stream), "batch": 3, "next_by_subj": self.filter(stream)}, {"multi_last": [self.filter(stream)]}])
        return [Batch(f"$JS.API.DIRECT.GET.{stream}", json.dumps(several), 100)]

    def other(self, stream: str) -> list[Step]:
        if self.chance(0.15) and COPY not in self.streams:
            self.forget(lambda owner: owner[0] == stream)
            return [api(f"STREAM.DELETE.{stream}")]
        return [self.random.choice([
            api(f"STREAM.INFO.{stream}", {"subjects_filter": self.filter(stream), "deleted_details": True}),
            api("STREAM.NAMES", {"subject": self.filter(stream)}), api(f"CONSUMER.NAMES.{stream}"),
        ])]

    def put_consumer(self, stream: str) -> list[Step]:
        name = self.random.choice(CONSUMERS)
        changeable = self.some({"max_deliver": (0.3, [1, 2]), "max_ack_pending": (0.2, [2, 5]), "description": (0.1, ["d"])})
        known = self.consumers.get((stream, name))
        if known and (self.chance(0.8) or name == PUSHED):  # after a change of the filter, nats-server pushes only at the next publish
            config = {**known["config"], **changeable}
        else:
            start = self.random.choice([
                {}, {}, {}, {}, {"deliver_policy": "last"}, {"deliver_policy": "new"}, {"deliver_policy": "last_per_subject", "filter_subject": f"{stream}.>"},
                {"deliver_policy": "by_start_sequence", "opt_start_seq": self.sequence(stream)},
                {"deliver_policy": "by_start_time", "opt_start_time": "2020-01-01T00:00:00Z"},
            ])
            filters = self.random.choice([{}, {"filter_subject": self.filter(stream)}, {"filter_subjects": [f"{stream}.x", f"{stream}.z.*"]}])
            acks = self.random.choice(["explicit"] * 4 + ["all", "none"])
            config = {"durable_name": name, "ack_policy": acks, "ack_wait": HOUR, **filters, **start, **changeable}
            config |= self.some({"headers_only": (0.1, [True]), "backoff": (0.05, [[HOUR]]), "max_batch": (0.05, [2])})
            if name == PUSHED:
                config["deliver_subject"] = f"pushed.{stream}"
            elif self.chance(0.1):
                config |= {"priority_groups": ["g"], "priority_policy": self.random.choice(["overflow", "prioritized"])}
        action = self.random.choice(["", "", "", "create", "update"])
        return [api(f"CONSUMER.CREATE.{stream}.{name}", {"stream_name": stream, "config": config, "action": action})]

    def change_consumer(self, stream: str) -> list[Step]:
        name = self.random.choice(CONSUMERS)
        if self.chance(0.3):
            return [api(f"CONSUMER.PAUSE.{stream}.{name}", self.some({"pause_until": (0.5, ["2200-01-01T00:00:00Z"])}))]
        if (stream, name) not in self.consumers:
            return []
        self.forget(lambda owner: owner == (stream, name))
        if self.chance(0.4):
            return [api(f"CONSUMER.DELETE.{stream}.{name}")]
        return [api(f"CONSUMER.RESET.{stream}.{name}", self.some({"seq": (0.5, [self.sequence(stream)])}))]

    def forget(self, is_gone: Any) -> None:
        self.deliveries = [None if owner is None or is_gone(owner) else owner for owner in self.deliveries]

    def pull(self, stream: str) -> list[Step]:
        """Asks for no more than `max_ack_pending` allows, so that no request stays waiting."""
        ready = [info for (of, name), info in sorted(self.consumers.items()) if of == stream and name != PUSHED and not info.get("paused")]
        if not ready:
            return self.put_consumer(stream)
        info = self.random.choice(ready)
        limit = info["config"].get("max_ack_pending", -1)
        count = min(self.random.randint(1, 4), limit - info["num_ack_pending"] if limit > 0 else 4)
        return [pull(info, count)] if count > 0 else []

    def ack(self, _stream: str) -> list[Step]:
        owners = {index: self.consumers.get(owner) for index, owner in enumerate(self.deliveries) if owner}
        acked = [index for index, info in owners.items() if info and info["config"]["ack_policy"] != "none" and not info.get("paused")]
        if not acked:
            return []
        index = self.random.choice(acked[-6:])
        body = self.random.choice(["+ACK", "+ACK", "+ACK", "-NAK", "-NAK", "+TERM", "+WPI"])
        if body != "+WPI" and self.chance(0.9):
            self.deliveries[index] = None
        info = owners[index]
        assert info
        # nats-server gives up a message only at the next pull, and Tidemark at once if it may be delivered only once.
        is_given_up = body == "-NAK" and info["config"]["max_deliver"] == 1 and info["name"] != PUSHED
        return [Ack(index, body), pull(info, 1)] if is_given_up else [Ack(index, body)]
