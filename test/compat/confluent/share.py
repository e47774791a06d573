"""Runs two share consumers and prints the result as JSON: python share.py BOOTSTRAP TOPIC."""

import json
import sys
import time

from confluent_kafka import AcknowledgeType, Producer, ShareConsumer
from confluent_kafka.admin import (
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewTopic,
    ResourceType,
)

TIMEOUT_S = 60

bootstrap, topic = sys.argv[1:]
client = {"bootstrap.servers": bootstrap}
group = f"{topic}-group"


def prepare():
    admin = AdminClient(client)
    admin.create_topics([NewTopic(topic, 1, 1)])[topic].result(timeout=TIMEOUT_S)
    earliest = ConfigEntry(
        "share.auto.offset.reset", "earliest", incremental_operation=AlterConfigOpType.SET
    )
    resource = ConfigResource(ResourceType.GROUP, group, incremental_configs=[earliest])
    admin.incremental_alter_configs([resource])[resource].result(timeout=TIMEOUT_S)


def write(first, end):
    producer = Producer({**client, "linger.ms": 60_000})
    for value in range(first, end):
        producer.produce(topic, value=str(value))
    producer.flush(TIMEOUT_S)


def member(mode):
    consumer = ShareConsumer({**client, "group.id": group, "share.acknowledgement.mode": mode})
    consumer.subscribe([topic])
    return consumer


def take(consumer, count):
    """Consumes until `count` records have arrived."""
    taken = []
    deadline = time.monotonic() + TIMEOUT_S
    while len(taken) < count:
        if time.monotonic() > deadline:
            raise SystemExit(f"{len(taken)} of {count} records arrived")
        for message in consumer.poll(0.1):
            if message.error():
                raise SystemExit(str(message.error()))
            taken.append(message)
    return taken


def deliveries(messages):
    return [f"{message.value().decode()} x{message.delivery_count()}" for message in messages]


def results(committed):
    return [[key.partition, error and error.args[0].name()] for key, error in committed.items()]


def main():
    seen = {}
    prepare()
    write(0, 4)
    explicit = member("explicit")
    first = take(explicit, 4)
    seen["first"] = deliveries(first)
    accept, release, reject = (
        AcknowledgeType.ACCEPT,
        AcknowledgeType.RELEASE,
        AcknowledgeType.REJECT,
    )
    for message, kind in zip(first, [accept, release, reject, release]):
        explicit.acknowledge(message, kind)
    seen["committed"] = results(explicit.commit_sync(TIMEOUT_S))
    again = take(explicit, 2)
    seen["again"] = deliveries(again)
    explicit.acknowledge(again[0])
    explicit.acknowledge(again[1], release)
    explicit.close()
    implicit = member("implicit")
    seen["other"] = deliveries(take(implicit, 1))
    write(4, 6)
    seen["next"] = deliveries(take(implicit, 2))
    seen["accepted"] = results(implicit.commit_sync(TIMEOUT_S))
    implicit.close()
    return seen


print(json.dumps(main()))
