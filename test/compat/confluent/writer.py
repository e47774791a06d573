"""Produces each line of standard input idempotently: python writer.py BOOTSTRAP TOPIC.
Prints `error MESSAGE` for each failed delivery.
"""

import sys

from confluent_kafka import Producer

bootstrap, topic = sys.argv[1:]
# With more requests in flight, a batch can overtake one that a new leader rejected. librdkafka then bumps its epoch,
# so brokers cannot deduplicate its retries.
producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, "max.in.flight": 1})


def delivered(error, _):
    if error is not None:
        print("error", error, flush=True)


for line in sys.stdin:
    producer.produce(topic, line.strip().encode(), on_delivery=delivered)
    producer.poll(0)
producer.flush()
