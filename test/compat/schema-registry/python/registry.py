"""Shared schema and registry client helpers."""

import json
from pathlib import Path

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.error import SchemaRegistryError

SCHEMAS = Path(__file__).parent.parent / "schemas"
FORMATS = {
    # Per format: the schema type, file extension and reference name of Money.
    "avro": {"type": "AVRO", "ending": "avsc", "money": "shop.Money"},
    "json": {"type": "JSON", "ending": "json", "money": "money.json"},
    "protobuf": {"type": "PROTOBUF", "ending": "proto", "money": "shop/money.proto"},
}


def client_of(url):
    # Disable retries so that they cannot hide registry errors.
    return SchemaRegistryClient({"url": url, "max.retries": 0})


def schema_of(name, kind, money_subject=None):
    """Loads a schema with a reference to the Money schema's subject."""
    about = FORMATS[kind]
    text = (SCHEMAS / kind / f"{name}.{about['ending']}").read_text()
    references = [SchemaReference(about["money"], money_subject, 1)] if money_subject else []
    return Schema(text, about["type"], references)


def error_of(call, *arguments, **more):
    """Returns the HTTP status and error code if the call fails."""
    try:
        call(*arguments, **more)
    except SchemaRegistryError as error:
        return [error.http_status_code, error.error_code]
    return None


def print_json(result):
    print(json.dumps(result))
