"""A member of a group: python member.py BOOTSTRAP GROUP TOPIC NAME=VALUE..., with configs.

It prints `assigned 0 1 2` when that changes and `read VALUE` for each record, and leaves when its
standard input ends.
"""

import sys
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException

# A commit can fail after a rebalance. The partition's new owner rereads the records.
STALE_COMMIT_ERRORS = {
    KafkaError.ILLEGAL_GENERATION,
    KafkaError.REBALANCE_IN_PROGRESS,
    KafkaError.UNKNOWN_MEMBER_ID,
    KafkaError.STALE_MEMBER_EPOCH,
}
# The coordinator is moving, and the client retries only briefly.
RETRIABLE_ERRORS = {
    KafkaError._TRANSPORT,
    KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
    KafkaError.COORDINATOR_NOT_AVAILABLE,
    KafkaError.NOT_COORDINATOR,
}

bootstrap, group, topic, *configs = sys.argv[1:]
consumer = Consumer(
    {
        "bootstrap.servers": bootstrap,
        "group.id": group,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        **dict(config.split("=", 1) for config in configs),
    }
)
ended = threading.Event()
held = set()


def wait_for_eof():
    sys.stdin.read()
    ended.set()


def print_assignment():
    print("assigned", *sorted(held), flush=True)


def assigned(_, partitions):
    held.update(it.partition for it in partitions)
    print_assignment()


def revoked(_, partitions):
    held.difference_update(it.partition for it in partitions)
    print_assignment()


def commit(message):
    while True:
        try:
            consumer.commit(message, asynchronous=False)
            return
        except KafkaException as exception:
            code = exception.args[0].code()
            if code in STALE_COMMIT_ERRORS:
                return
            if code not in RETRIABLE_ERRORS:
                raise
            time.sleep(0.1)


threading.Thread(target=wait_for_eof, daemon=True).start()
consumer.subscribe([topic], on_assign=assigned, on_revoke=revoked, on_lost=revoked)
while not ended.is_set():
    message = consumer.poll(0.05)
    if message is None:
        continue
    if message.error():
        raise KafkaException(message.error())
    print("read", message.value().decode(), flush=True)
    commit(message)
consumer.close()
