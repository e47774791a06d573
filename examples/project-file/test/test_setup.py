import json
from contextlib import closing
from pathlib import Path

from confluent_kafka import Consumer
from confluent_kafka.admin import AdminClient, ConfigResource
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext

EXPECTED = json.loads(Path(__file__).with_name("expected.json").read_text())


def test_topics_and_configs(samsa):
    admin = AdminClient(samsa.client_config())
    topics = {}
    for name, topic in admin.list_topics(timeout=30).topics.items():
        if not name.startswith("_"):
            [configs] = admin.describe_configs([ConfigResource("topic", name)]).values()
            policy = configs.result()["cleanup.policy"].value
            topics[name] = {"partitions": len(topic.partitions), "cleanup.policy": policy}
    assert topics == EXPECTED["topics"]


def test_schemas(samsa):
    registry = SchemaRegistryClient({"url": samsa.schema_registry_url})
    ids = {subject: registry.get_latest_version(subject).schema_id for subject in registry.get_subjects()}
    assert ids == EXPECTED["schemaIds"]


def test_records(samsa):
    decode = AvroDeserializer(SchemaRegistryClient({"url": samsa.schema_registry_url}))
    context = SerializationContext("orders", MessageField.VALUE)
    config = {**samsa.client_config(), "group.id": "test", "auto.offset.reset": "earliest"}
    records = {}
    with closing(Consumer(config)) as consumer:
        consumer.subscribe(["orders", "prices"])
        for message in consumer.consume(len(EXPECTED["records"]), timeout=30):
            value = decode(message.value(), context) if message.topic() == "orders" else message.value().decode()
            records[f"{message.topic()}/{message.key().decode()}"] = value
    assert records == EXPECTED["records"]
