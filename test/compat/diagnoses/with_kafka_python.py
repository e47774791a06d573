"""A consumer that commits automatically."""
import sys
import threading

from kafka import KafkaConsumer


def consume(stopped):
    consumer = KafkaConsumer(
        "orders",
        bootstrap_servers=sys.argv[1].split(","),
        group_id="kafka-python",
        auto_offset_reset="earliest",
        isolation_level="read_committed",
        auto_commit_interval_ms=1000,
        heartbeat_interval_ms=500,
    )
    # Without an initial rebalance delay, it would assign partitions before it has their metadata.
    consumer.partitions_for_topic("orders")
    while not stopped.is_set():
        consumer.poll(timeout_ms=200)
    consumer.close()


instances = []
for command in sys.stdin:
    if command.strip() == "start":
        instances.append(threading.Event())
        threading.Thread(target=consume, args=[instances[-1]], daemon=True).start()
    else:
        instances.pop(0).set()
