"""Edits random Avro schemas, and reads the records of one schema with another, using fastavro.

Usage: evolution.py generate FIRST_SEED LAST_SEED
       evolution.py verify RESULTS_FILE
"""
import copy
import io
import json
import random
import sys

import fastavro

from avro_case import AvroCase, matches, name_of, write

# Enough to reach a symbol inside nested unions.
RECORDS_PER_PAIR = 2000
PROMOTIONS = {"int": "long", "long": "double", "float": "double", "string": "bytes"}
NUMBERS = {"int", "long", "float", "double"}


class Pair:
    def __init__(self, seed):
        self.rng = random.Random(seed)
        self.case = AvroCase(self.rng)
        # Python's dates and UUIDs cannot hold every value of the underlying types.
        self.writer = json.loads(self.case.schema.replace("logicalType", "note"), object_hook=without_text_and_bytes)
        self.reader = self.edited(copy.deepcopy(self.writer))

    def happens(self, probability):
        return self.rng.random() < probability

    def edited(self, schema, in_union=False):
        if isinstance(schema, list):
            branches = [self.edited(each, True) for each in schema if len(schema) == 1 or not self.happens(0.02)]
            self.rng.shuffle(branches)
            return narrow_numbers_first(branches or schema)
        kind = schema["type"]
        if kind == "record":
            return {**schema, "fields": self.edited_fields(schema["fields"])}
        if kind in ("array", "map"):
            part = "items" if kind == "array" else "values"
            return {**schema, part: self.edited(schema[part])}
        if kind == "enum" and self.happens(0.5):
            return {**schema, "symbols": ["NaN", "C", "A"], **({"default": "C"} if self.happens(0.8) else {})}
        if in_union or not self.happens(0.4):
            return schema
        if kind in PROMOTIONS and self.happens(0.7):
            return {"type": PROMOTIONS[kind]}
        if self.happens(0.2):
            return {"type": self.rng.choice(["int", "boolean"])}
        return schema if kind == "null" else [{"type": "null"}, schema]

    def edited_fields(self, fields):
        result = []
        for field in fields:
            if self.happens(0.15):
                continue
            edited = {"name": field["name"], "type": self.edited(field["type"])}
            if self.happens(0.15):
                edited.update(name=field["name"] + "_new", aliases=[field["name"]])
            result.append(edited)
        if self.happens(0.4):
            kind, default = self.rng.choice([("long", 2**53 + 1), ("string", "é"), ("double", 0.5), ("null", None)])
            result.append({"name": "added", "type": {"type": kind}, **({"default": default} if self.happens(0.9) else {})})
        self.rng.shuffle(result)
        return result

    def records(self):
        parsed = fastavro.parse_schema(self.writer)
        return [write(parsed, self.case.random_value(self.writer)) for _ in range(RECORDS_PER_PAIR)]

    def read(self, data):
        """Returns the value in a list, which is empty if the reader's schema cannot read it."""
        try:
            return [fastavro.schemaless_reader(io.BytesIO(data), self.writer, self.reader)]
        except (fastavro.read.SchemaResolutionError, UnicodeDecodeError):
            return []


def without_text_and_bytes(node):
    """Removes bytes from a union with strings. Java selects the same type, and fastavro the first of the two."""
    for key, branches in node.items():
        if key in ("type", "items", "values") and isinstance(branches, list) and "string" in map(name_of, branches):
            node[key] = [each for each in branches if name_of(each) != "bytes"]
    return node


def sorted_keys(value):
    """fastavro returns fields in the writer's order, and samsa in the reader's."""
    if isinstance(value, dict):
        return {key: sorted_keys(value[key]) for key in sorted(value)}
    return [sorted_keys(each) for each in value] if isinstance(value, list) else value


def narrow_numbers_first(branches):
    """Java selects a branch of the same type, and fastavro the first that can promote it."""
    order = {"int": 0, "long": 1, "float": 2, "double": 3}
    numbers = iter(sorted((each for each in branches if name_of(each) in NUMBERS), key=lambda each: order[each["type"]]))
    return [next(numbers) if name_of(each) in NUMBERS else each for each in branches]


def generate(first, last):
    for seed in range(int(first), int(last) + 1):
        pair = Pair(seed)
        records = [each.hex() for each in pair.records()]
        yield {"seed": seed, "writer": json.dumps(pair.writer), "reader": json.dumps(pair.reader), "records": records}


def verify(path):
    with open(path, encoding="utf-8") as file:
        results = json.load(file)
    for result in results:
        pair = Pair(result["seed"])
        for data, shown in zip(pair.records(), result["shown"]):
            value = pair.read(data)
            is_same = not value if shown is None else value and matches(pair.reader, sorted_keys(value[0]), sorted_keys(json.loads(shown)))
            if not is_same:
                yield {"seed": result["seed"], "shown": shown, "fastavro": repr(value)}
                break


command, *arguments = sys.argv[1:]
print(json.dumps(list({"generate": generate, "verify": verify}[command](*arguments))))
