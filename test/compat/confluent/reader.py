"""A consumer group member: python reader.py BOOTSTRAP GROUP TOPIC.
Prints `read VALUE` per record and commits periodically, retrying after a coordinator change. Prints `error
MESSAGE` for other errors and continues. Exits at the end of standard input.
"""

import sys
import threading

from confluent_kafka import Consumer, KafkaError, KafkaException

bootstrap, group, topic = sys.argv[1:]
consumer = Consumer(
    {
        "bootstrap.servers": bootstrap,
        "group.id": group,
        "group.protocol": "consumer",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
ended = threading.Event()


def wait_for_eof():
    sys.stdin.read()
    ended.set()


MAX_UNCOMMITTED = 20
# librdkafka may stop retrying a commit before the new coordinator has loaded. It also fails in-flight requests when
# it switches coordinators.
COORDINATOR_MOVES = {
    KafkaError._TRANSPORT,
    KafkaError.NOT_COORDINATOR,
    KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
    KafkaError.COORDINATOR_NOT_AVAILABLE,
}
uncommitted = 0


def commit():
    global uncommitted
    if uncommitted == 0:
        return
    try:
        consumer.commit(asynchronous=False)
        uncommitted = 0
    except KafkaException as exception:
        if exception.args[0].code() not in COORDINATOR_MOVES:
            print("error", exception, flush=True)


threading.Thread(target=wait_for_eof, daemon=True).start()
consumer.subscribe([topic])
while not ended.is_set():
    message = consumer.poll(0.05)
    if message is None:
        commit()
    elif message.error():
        print("error", message.error(), flush=True)
    else:
        print("read", message.value().decode(), flush=True)
        uncommitted += 1
        if uncommitted >= MAX_UNCOMMITTED:
            commit()
commit()
consumer.close()
