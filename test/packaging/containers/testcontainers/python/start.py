"""start.py IMAGE KIND: starts the image, prints where clients find the broker, and stops it at the end of the input."""

import sys

from testcontainers.kafka import KafkaContainer

image, kind = sys.argv[1:]
container = KafkaContainer(image)
with container.with_kraft() if kind == "kraft" else container as kafka:
    print("ready", kafka.get_bootstrap_server(), flush=True)
    sys.stdin.read()
