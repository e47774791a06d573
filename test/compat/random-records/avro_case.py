"""A random Avro schema, whose records fastavro writes and reads."""
import decimal
import io
import json
import struct
import uuid

import fastavro

from scalars import KEYS, TEXTS, binary, floating, integer

PRIMITIVES = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"]
LOGICAL = [("int", "date"), ("int", "time-millis"), ("long", "time-micros"), ("long", "timestamp-millis"),
           ("long", "timestamp-nanos"), ("long", "local-timestamp-micros"), ("string", "uuid")]


def name_of(schema):
    return schema.get("name", schema["type"])


def read(schema, data):
    stream = io.BytesIO(data)
    value = fastavro.schemaless_reader(stream, schema)
    assert stream.read() == b"", "trailing bytes"
    return value


def write(schema, value):
    stream = io.BytesIO()
    fastavro.schemaless_writer(stream, schema, value)
    return stream.getvalue()


class AvroCase:
    prefix = b""

    def __init__(self, rng):
        self.rng = rng
        self.names = 0
        fields = [{"name": f"f{i}", "type": self.random_type(3)} for i in range(8)]
        self.root = {"type": "record", "name": "Root", "fields": fields}
        self.schema = json.dumps(self.root)
        # Python's dates and UUIDs cannot hold every value of the underlying types.
        self.underlying = fastavro.parse_schema(json.loads(self.schema.replace("logicalType", "note")))

    def random_type(self, depth, in_union=False):
        rng = self.rng
        if depth > 0 and not in_union and rng.random() < 0.5:
            branches = [self.random_type(depth, True) for _ in range(rng.randint(1, 6))]
            return list({name_of(each): each for each in branches}.values())
        self.names += 1
        name = f"shop.T{self.names}"
        kind = rng.choice(["scalar"] * 6 + (["record", "record", "array", "map"] if depth > 0 else []))
        if kind == "record":
            names = rng.sample(["a", "string", "hex"], rng.randint(0, 2))
            fields = [{"name": each, "type": self.random_type(depth - 1)} for each in names]
            if rng.random() < 0.3:
                fields.append({"name": "b", "type": {"type": "int"}, "default": 1})
            return {"type": kind, "name": name, "fields": fields}
        if kind != "scalar":
            return {"type": kind, "items" if kind == "array" else "values": self.random_type(depth - 1)}
        amount = {"logicalType": "decimal", "precision": rng.randint(4, 9), "scale": rng.randint(0, 4)}
        return rng.choice([
            *({"type": each} for each in PRIMITIVES),
            *({"type": base, "logicalType": logical} for base, logical in rng.sample(LOGICAL, 3)),
            {"type": "bytes", **amount},
            {"type": "fixed", "name": name, "size": 4, **amount},
            {"type": "fixed", "name": name, "size": 16, "logicalType": "uuid"},
            {"type": "fixed", "name": name, "size": rng.randint(1, 3)},
            {"type": "enum", "name": name, "symbols": ["A", "B", "NaN"]},
        ])

    def random_value(self, schema):
        rng = self.rng
        if isinstance(schema, list):
            branch = rng.choice(schema)
            return name_of(branch), self.random_value(branch)
        if schema["type"] == "bytes" and "precision" in schema:
            number = integer(rng, rng.choice([8, 16, 40]))
            return number.to_bytes(max(number, ~number).bit_length() // 8 + 1, "big", signed=True)
        return {
            "null": lambda: None,
            "boolean": lambda: rng.random() < 0.5,
            "int": lambda: integer(rng, 32),
            "long": lambda: integer(rng, 64),
            "float": lambda: floating(rng, "f"),
            "double": lambda: floating(rng, "d"),
            "bytes": lambda: binary(rng),
            "string": lambda: rng.choice(TEXTS),
            "fixed": lambda: integer(rng, 8 * schema["size"]).to_bytes(schema["size"], "big", signed=True),
            "enum": lambda: rng.choice(schema["symbols"]),
            "array": lambda: [self.random_value(schema["items"]) for _ in range(rng.randrange(3))],
            "map": lambda: {key: self.random_value(schema["values"]) for key in rng.sample(KEYS, rng.randrange(3))},
            "record": lambda: {field["name"]: self.random_value(field["type"]) for field in schema["fields"]},
        }[schema["type"]]()

    def random_record(self):
        return write(self.underlying, self.random_value(self.root))

    def verify(self, original, shown, produced, is_mutated):
        for data in (original, produced):
            value = read(self.underlying, data)
            assert matches(self.root, value, json.loads(shown)), f"fastavro reads {value!r}"
        # A mutation can pad a number. Otherwise, equal bytes prove that every union kept its branch.
        assert is_mutated or produced == original, "the bytes differ"

    def verify_generated(self, text, data):
        value = read(self.underlying, data)
        # samsa shows a large integer as a string, and generates it as a number.
        shown = json.loads(text, parse_float=decimal.Decimal, parse_int=lambda n: n if abs(int(n)) >= 2**53 else int(n))
        assert matches(self.root, value, shown), f"fastavro reads {value!r}"
        # Unlike random records, these must also be valid dates, times, UUIDs and decimals.
        read(fastavro.parse_schema(self.root), data)


def matches(schema, value, shown):
    """Tests whether samsa's JSON stands for the value that fastavro read."""
    if isinstance(schema, list):
        return any(matches_branch(branch, value, shown) for branch in schema)
    kind, logical = schema["type"], schema.get("logicalType")
    if kind in ("record", "map"):
        types = {field["name"]: field["type"] for field in schema.get("fields", [])}
        return list(shown.keys()) == list(value.keys()) and all(
            matches(schema.get("values") or types[key], item, shown[key]) for key, item in value.items())
    if kind == "array":
        return len(shown) == len(value) and all(matches(schema["items"], *pair) for pair in zip(value, shown))
    if logical == "decimal":
        if not value or abs(int.from_bytes(value, "big", signed=True)) >= 10 ** schema["precision"]:
            return shown == {"hex": value.hex()}
        return decimal.Decimal(shown) == read(schema, write(schema, value))
    if kind in ("bytes", "fixed"):
        return shown == (str(uuid.UUID(bytes=value)) if logical else value.decode("latin1"))
    if kind in ("float", "double"):
        return repr(struct.unpack(kind[0], struct.pack(kind[0], float(shown)))[0]) == repr(value)
    return shown == (str(value) if kind == "long" and abs(value) >= 2**53 else value)


def matches_branch(branch, value, shown):
    is_named = isinstance(shown, dict) and list(shown) == [name_of(branch)]
    try:
        return matches(branch, value, shown[name_of(branch)] if is_named else shown)
    except (ArithmeticError, AssertionError, AttributeError, KeyError, TypeError, ValueError):
        return False  # The value belongs to another branch.
