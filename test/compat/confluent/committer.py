"""Commits each record of the topic `orders` synchronously: python committer.py BOOTSTRAP COUNT."""

import sys

from confluent_kafka import Consumer

bootstrap, count = sys.argv[1:]
consumer = Consumer(
    {
        "bootstrap.servers": bootstrap,
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
consumer.subscribe(["orders"])
offset = 0
while offset < int(count):
    message = consumer.poll(0.1)
    if message is not None and not message.error():
        offset = consumer.commit(message, asynchronous=False)[0].offset
consumer.close()
