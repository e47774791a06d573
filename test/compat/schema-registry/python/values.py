"""Reads one record of each format, and writes it back: python values.py URL BOOTSTRAP.

Prints Python's view of the records in the topics avro, json and protobuf. Confluent's serializers then write the same
values to these topics.
"""

import sys

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from registry import client_of, print_json

TIMEOUT_S = 30

url, bootstrap = sys.argv[1:]
registry = client_of(url)


def latest(topic):
    return registry.get_latest_version(f"{topic}-value").schema


def row_class():
    """Returns the class that protoc would generate."""
    field = descriptor_pb2.FieldDescriptorProto
    file = descriptor_pb2.FileDescriptorProto(name="row.proto", syntax="proto3")
    row = file.message_type.add(name="Row")
    types = {"min": field.TYPE_INT64, "max": field.TYPE_UINT64, "data": field.TYPE_BYTES}
    for number, (name, kind) in enumerate(types.items(), 1):
        row.field.add(name=name, number=number, type=kind, label=field.LABEL_OPTIONAL)
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("Row"))


Row = row_class()
formats = {
    "avro": (AvroDeserializer(registry), AvroSerializer(registry, latest("avro"))),
    "json": (JSONDeserializer(None, schema_registry_client=registry), JSONSerializer(latest("json"), registry)),
    "protobuf": (ProtobufDeserializer(Row, schema_registry_client=registry), ProtobufSerializer(Row, registry)),
}
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "values"})
producer = Producer({"bootstrap.servers": bootstrap})
seen = {}
for topic, (deserializer, serializer) in formats.items():
    consumer.assign([TopicPartition(topic, 0, 0)])
    context = SerializationContext(topic, MessageField.VALUE)
    value = deserializer(consumer.poll(TIMEOUT_S).value(), context)
    fields = [(field.name, each) for field, each in value.ListFields()] if topic == "protobuf" else value.items()
    seen[topic] = {name: str(each) for name, each in fields}
    producer.produce(topic, value=serializer(value, context))
consumer.close()
producer.flush(TIMEOUT_S)
print_json(seen)
