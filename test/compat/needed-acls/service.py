"""Copies one record in a transaction with librdkafka. Arguments: BOOTSTRAP NAME. NAME is also the user."""

import sys
import uuid

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewPartitions

bootstrap, name = sys.argv[1:]
settings = {
    "bootstrap.servers": bootstrap,
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "PLAIN",
    "sasl.username": name,
    "sasl.password": "secret",
}

admin = AdminClient(settings)
admin.list_topics(timeout=30)
for future in admin.create_partitions([NewPartitions(f"{name}.out", 2)]).values():
    future.result()

consumer = Consumer(
    {**settings, "group.id": f"{name}.copy", "auto.offset.reset": "earliest", "enable.auto.commit": False}
)
producer = Producer({**settings, "transactional.id": f"{name}.tx-{uuid.uuid4().hex}"})
producer.init_transactions(30)
consumer.subscribe([f"{name}.in"])
record = None
while record is None:
    record = consumer.poll(0.1)
if record.error():
    raise KafkaException(record.error())
producer.begin_transaction()
producer.produce(f"{name}.out", record.value(), partition=0)
offsets = consumer.position(consumer.assignment())
producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata(), 30)
producer.commit_transaction(30)
consumer.close()
