"""Runs a registry scenario and prints its result as JSON: python scenarios.py SCENARIO URL NAME."""

import json
import sys

from confluent_kafka.schema_registry import (
    ConfigCompatibilityLevel,
    Metadata,
    MetadataProperties,
    Schema,
    RuleSet,
    ServerConfig,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.rules.cel.cel_executor import CelExecutor
from confluent_kafka.schema_registry.rules.jsonata.jsonata_executor import JsonataExecutor
from confluent_kafka.serialization import MessageField, SerializationContext, SerializationError
from registry import FORMATS, SCHEMAS, client_of, error_of, schema_of, print_json

scenario, url, name = sys.argv[1:]
registry = client_of(url)


def evolve():
    """Registers a compatible and an incompatible version of a schema with a reference."""
    return {kind: evolve_in(kind) for kind in FORMATS}


def evolve_in(kind):
    money, order = f"{name}-{kind}-money", f"{name}-{kind}-order"
    registry.register_schema(money, schema_of("money", kind))
    first = schema_of("order", kind, money)
    first_id = registry.register_schema(order, first)
    found = client_of(url).lookup_schema(order, first)
    noted = schema_of("order-with-note", kind, money)
    broken = schema_of("order-that-breaks", kind, money)
    return {
        "found": [found.schema_id == first_id, found.subject == order, found.version],
        "again": client_of(url).register_schema(order, first) == first_id,
        "references": [
            [it.name, it.subject == money, it.version]
            for it in registry.get_latest_version(order).schema.references
        ],
        "used": registry.get_referenced_by(money, 1) == [first_id],
        "compatible": [registry.test_compatibility(order, it) for it in (noted, broken)],
        "second": registry.register_schema(order, noted) != first_id,
        "refused": error_of(registry.register_schema, order, broken),
        "versions": registry.get_versions(order),
        "kept": error_of(registry.delete_version, money, 1),
    }


def admin():
    """Exercises the client's subject and config operations."""
    orders, users = f"{name}-orders", f"{name}-users"
    # The schema must be unique, because identical schemas share an id.
    text = f'{{"type":"record","name":"User","doc":"{name}","fields":[]}}'
    tagged = Schema(text, "AVRO", metadata=Metadata(None, MetadataProperties({"team": "blue"}), None))
    number = registry.register_schema(orders, Schema('"long"', "AVRO"))
    registered = registry.register_schema_full_response(users, tagged)
    user = registered.schema_id
    by_guid = client_of(url).get_schema_by_guid(registry.get_version(users, 1).guid)
    seen = {
        "types": sorted(registry.get_schema_types()),
        "contexts": "." in registry.get_contexts(),
        "subjects": registry.get_subjects(subject_prefix=name),
        "of_id": registry.get_subjects_by_schema_id(user, users),
        "versions_of_id": [it.version for it in registry.get_schema_versions(user, users)],
        "by_guid": by_guid.schema_str == text,
        "text": client_of(url).get_schema(user).schema_str == text,
        "with_metadata": registry.get_latest_with_metadata(users, {"team": "blue"}).version,
        "without": error_of(registry.get_latest_with_metadata, users, {"team": "red"}),
    }

    seen["default"] = registry.get_compatibility()
    seen["no_config"] = error_of(registry.get_compatibility, orders)
    seen["set"] = registry.set_compatibility(orders, "full")
    seen["level"] = registry.get_compatibility(orders)
    config = ServerConfig(
        compatibility=ConfigCompatibilityLevel.NONE,
        compatibility_group="major",
        default_metadata=Metadata(None, MetadataProperties({"owner": "shop"}), None),
    )
    registry.set_config(orders, config)
    now = registry.get_config(orders)
    seen["config"] = [
        now.compatibility_level,
        now.compatibility_group,
        now.default_metadata.properties.properties,
    ]
    registry.register_schema(orders, Schema('"string"', "AVRO"))
    seen["owner"] = registry.get_latest_version(orders).schema.metadata.properties.properties
    registry.delete_config(orders)
    seen["config_gone"] = error_of(registry.get_config, orders)

    seen["mode"] = registry.get_global_mode()
    seen["read_only"] = registry.update_mode(users, "READONLY")
    seen["read_only_error"] = error_of(registry.register_schema, users, Schema('"bytes"', "AVRO"))
    seen["mode_of"] = registry.get_mode(users)
    registry.delete_mode(users)
    seen["no_mode"] = error_of(registry.get_mode, users)

    seen["too_early"] = error_of(registry.delete_version, orders, 1, permanent=True)
    seen["deleted"] = registry.delete_version(orders, 1)
    seen["left"] = registry.get_versions(orders)
    seen["with_deleted"] = registry.get_versions(orders, deleted=True)
    seen["hard_deleted"] = registry.delete_version(orders, 1, permanent=True)
    seen["id_gone"] = error_of(client_of(url).get_schema, number)
    seen["subject_deleted"] = registry.delete_subject(users)
    seen["hidden"] = registry.get_subjects(subject_prefix=name)
    seen["shown"] = registry.get_subjects(subject_prefix=name, deleted=True)
    seen["gone"] = registry.delete_subject(users, permanent=True)
    seen["unknown"] = [
        error_of(registry.get_latest_version, users),
        error_of(registry.get_version, orders, 9),
        error_of(client_of(url).get_schema, 999_999),
        error_of(registry.register_schema, orders, Schema('{"type":"nonsense"}', "AVRO")),
        error_of(registry.set_compatibility, orders, "sideways"),
    ]
    return seen


def rules():
    """A validation rule rejects a record, and a migration rule upgrades an old one."""
    CelExecutor.register()
    JsonataExecutor.register()
    context = SerializationContext(name, MessageField.VALUE)
    rule_sets = json.loads((SCHEMAS / "rules/rule-sets.json").read_text())
    grouped = ServerConfig(compatibility_group="major")
    registry.set_config(f"{name}-value", grouped)
    for major in ["1", "2"]:
        text = (SCHEMAS / f"rules/order-{major}.avsc").read_text()
        metadata = Metadata(None, MetadataProperties({"major": major}), None)
        schema = Schema(text, "AVRO", [], metadata, RuleSet.from_dict(rule_sets[major]))
        registry.register_schema(f"{name}-value", schema)

    def using(major):
        return {"use.latest.with.metadata": {"major": major}}

    serializer = AvroSerializer(registry, conf={**using("1"), "auto.register.schemas": False})
    deserializer = AvroDeserializer(client_of(url), conf=using("2"))
    value = serializer({"id": "a", "cents": 1}, context)
    try:
        refused = serializer({"id": "b", "cents": 0}, context)
    except SerializationError as error:
        refused = "costs something" in f"{error} {error.__cause__}"
    return {"refused": refused, "migrated": deserializer(value, context)}


print_json({"evolve": evolve, "admin": admin, "rules": rules}[scenario]())
