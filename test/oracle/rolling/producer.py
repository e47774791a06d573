"""Writes numbers to a topic: python producer.py BOOTSTRAP TOPIC.

Runs until standard input is closed, then prints the record count and the client's errors.
A line `slow MS` reports a new maximum delivery latency.
"""

import sys
import threading
import time

from confluent_kafka import KafkaError, Producer

# Slow enough for consumers that commit every record on a busy machine.
PAUSE_S = 0.05
SLOW_MS = 1000

bootstrap, topic = sys.argv[1:]
errors = []


def on_error(error):
    # Transport errors are expected: the client may request metadata from a stopped broker, and tries another.
    if error.code() != KafkaError._TRANSPORT:
        errors.append(error.name())


producer = Producer(
    {
        "bootstrap.servers": bootstrap,
        "enable.idempotence": True,
        "linger.ms": 0,
        "error_cb": on_error,
    }
)
ended = threading.Event()


def await_end():
    sys.stdin.read()
    ended.set()


slowest = SLOW_MS


def delivery_callback(sent):
    def delivered(error, _):
        global slowest
        if error:
            errors.append(f"{error.name()} for a record")
        latency = round((time.monotonic() - sent) * 1000)
        if latency > slowest:
            slowest = latency
            print("slow", latency, flush=True)

    return delivered


threading.Thread(target=await_end, daemon=True).start()
count = 0
while not ended.is_set():
    producer.produce(topic, str(count), on_delivery=delivery_callback(time.monotonic()))
    count += 1
    producer.poll(PAUSE_S)
    time.sleep(PAUSE_S)
producer.flush()
print("sent", count, *errors, flush=True)
