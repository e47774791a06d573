"""Writes or reads orders in each format: python records.py write|read URL NAME BOOTSTRAP COUNTS.

NAME-avro, NAME-json and NAME-protobuf are the topics, and COUNTS says how many records to read of each: 5,5,4. Reading
prints what came, by format.
"""

import json
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
from registry import SCHEMAS, client_of, schema_of, print_json

TIMEOUT_S = 30

what, url, name, bootstrap, counts = sys.argv[1:]
registry = client_of(url)
order = {"id": "python", "total": {"currency": "EUR", "cents": 4200}}


def order_class():
    """Builds the types that protoc would generate."""
    files = descriptor_pb2.FileDescriptorSet()
    text = (SCHEMAS / "protobuf/order.descriptors.json").read_text()
    json_format.Parse(text, files)
    pool = descriptor_pool.DescriptorPool()
    for file in files.file:
        pool.Add(file)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


Order = order_class()


def serializers():
    return {
        "avro": AvroSerializer(registry, schema_of("order", "avro", f"{name}-money.avro")),
        "json": JSONSerializer(schema_of("order", "json", f"{name}-money.json"), registry),
        "protobuf": ProtobufSerializer(Order, registry),
    }


def deserializers():
    return {
        "avro": AvroDeserializer(registry),
        "json": JSONDeserializer(None, schema_registry_client=registry),
        "protobuf": ProtobufDeserializer(Order, schema_registry_client=registry),
    }


def write():
    producer = Producer({"bootstrap.servers": bootstrap})
    for kind, serializer in serializers().items():
        topic = f"{name}-{kind}"
        value = json_format.ParseDict(order, Order()) if kind == "protobuf" else order
        context = SerializationContext(topic, MessageField.VALUE)
        producer.produce(topic, value=serializer(value, context))
    return {"left": producer.flush(TIMEOUT_S)}


def read():
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": f"{name}-python"})
    seen = {}
    for (kind, deserializer), count in zip(deserializers().items(), counts.split(",")):
        topic = f"{name}-{kind}"
        consumer.assign([TopicPartition(topic, 0, 0)])
        seen[kind] = []
        while len(seen[kind]) < int(count):
            message = consumer.poll(TIMEOUT_S)
            if message is None:
                raise SystemExit(f"{len(seen[kind])} of {count} {kind} messages arrived")
            if message.error():
                raise KafkaException(message.error())
            value = deserializer(message.value(), SerializationContext(topic, MessageField.VALUE))
            if kind == "protobuf":
                value = json.loads(json_format.MessageToJson(value))
                value["total"]["cents"] = int(value["total"]["cents"])
            seen[kind].append(value)
    consumer.close()
    return seen


print_json({"write": write, "read": read}[what]())
