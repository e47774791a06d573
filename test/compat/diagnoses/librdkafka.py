"""A cooperative consumer that commits automatically."""
import sys
import threading

from confluent_kafka import Consumer


def consume(stopped):
    consumer = Consumer({
        "bootstrap.servers": sys.argv[1],
        "group.id": "librdkafka",
        "auto.offset.reset": "earliest",
        "partition.assignment.strategy": "cooperative-sticky",
        "auto.commit.interval.ms": 1000,
        "heartbeat.interval.ms": 500,
        "log_level": 0,
    })
    consumer.subscribe(["orders"])
    while not stopped.is_set():
        consumer.poll(0.2)
    consumer.close()


instances = []
for command in sys.stdin:
    if command.strip() == "start":
        instances.append(threading.Event())
        threading.Thread(target=consume, args=[instances[-1]], daemon=True).start()
    else:
        instances.pop(0).set()
