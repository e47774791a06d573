"""Produces with Confluent's serializers to validated topics, and prints the outcomes as JSON."""
import itertools
import json
import sys

from confluent_kafka import Producer, schema_registry as sr
from confluent_kafka.admin import AdminClient, NewTopic
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

config = {"bootstrap.servers": sys.argv[1]}
admin, producer = AdminClient(config), Producer(config)
registry = sr.SchemaRegistryClient({"url": sys.argv[2]})

STRATEGIES = {
    "TopicNameStrategy": sr.topic_subject_name_strategy,
    "RecordNameStrategy": sr.record_subject_name_strategy,
    "TopicRecordNameStrategy": sr.topic_record_subject_name_strategy,
}
FRAMINGS = {"prefix": sr.prefix_schema_id_serializer, "header": sr.header_schema_id_serializer}


def avro(package, conf):
    fields = [{"name": "item", "type": "string"}]
    schema = {"type": "record", "name": "Order", "namespace": package, "fields": fields}
    return AvroSerializer(registry, json.dumps(schema), conf=conf), {"item": "book"}


def json_schema(package, conf):
    schema = {"title": f"{package}.Order", "type": "object", "required": ["item"]}
    return JSONSerializer(json.dumps(schema), registry, conf=conf), {"item": "book"}


def protobuf(package, conf):
    file = descriptor_pb2.FileDescriptorProto(name=f"{package}.proto", package=package, syntax="proto3")
    file.message_type.add(name="First")
    file.message_type.add(name="Order").field.add(name="item", number=1, type="TYPE_STRING", label="LABEL_OPTIONAL")
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    order = message_factory.GetMessageClass(pool.FindMessageTypeByName(f"{package}.Order"))
    return ProtobufSerializer(order, registry, conf), order(item="book")


def send(topic, value, headers):
    errors = []
    producer.produce(topic, value, headers=headers, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    return errors[0].name() if errors[0] else "stored"


for name in STRATEGIES:
    configs = {
        "confluent.value.schema.validation": "true",
        "confluent.value.subject.name.strategy": f"io.confluent.kafka.serializers.subject.{name}",
    }
    admin.create_topics([NewTopic(name, 1, config=configs)])[name].result()
registry.set_compatibility(level="NONE")

outcomes = []
cases = itertools.product(STRATEGIES, STRATEGIES, [avro, json_schema, protobuf], FRAMINGS)
for index, (topic, strategy, create, framing) in enumerate(cases):
    conf = {"subject.name.strategy": STRATEGIES[strategy], "schema.id.serializer": FRAMINGS[framing]}
    serializer, order = create(f"shop{index}", conf)
    context = SerializationContext(topic, MessageField.VALUE, [])
    value = serializer(order, context)
    damaged = value.replace(b"item", b"else") if create is json_schema else value[:-1]
    outcomes.append({
        "label": f"{create.__name__} with {strategy} and {framing}, to a topic with {topic}",
        "isSameStrategy": topic == strategy,
        "results": [send(topic, each, context.headers) for each in (value, damaged)],
    })
print(json.dumps(outcomes))
