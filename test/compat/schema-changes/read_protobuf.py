"""Writes random records with one .proto file, reads them with another, and compares their meaning.

Each input line is {"writer": TEXT, "reader": TEXT}. Each output line is the first difference, or null.
"""

import json
import os
import random
import sys
import tempfile

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from google.protobuf.descriptor import FieldDescriptor as Field
from google.protobuf.message import DecodeError
from grpc_tools import protoc

RECORDS_PER_MESSAGE = 80
MAX_DEPTH = 3
VALUES = {
    Field.CPPTYPE_INT32: [0, 1, 7, -1, 2**31 - 1],
    Field.CPPTYPE_INT64: [0, 1, -1, 2**40, -(2**63)],
    Field.CPPTYPE_UINT32: [0, 1, 7, 2**32 - 1],
    Field.CPPTYPE_UINT64: [0, 1, 2**40, 2**64 - 1],
    Field.CPPTYPE_FLOAT: [0.0, 1.5, -3.25],
    Field.CPPTYPE_DOUBLE: [0.0, 1.5, 0.1],
    Field.CPPTYPE_BOOL: [False, True],
    Field.CPPTYPE_STRING: ["", "a", "é?"],
}
BYTES = [b"", b"a", b"\xff\xfe"]


class Difference(Exception):
    pass


def load(text):
    with tempfile.TemporaryDirectory() as folder:
        with open(os.path.join(folder, "a.proto"), "w", encoding="utf-8") as file:
            file.write(text)
        output = os.path.join(folder, "set.bin")
        if protoc.main(["protoc", f"-I{folder}", f"--descriptor_set_out={output}", "a.proto"]) != 0:
            raise ValueError(text)
        with open(output, "rb") as file:
            files = descriptor_pb2.FileDescriptorSet.FromString(file.read())
    pool = descriptor_pool.DescriptorPool()
    return pool.AddSerializedFile(files.file[0].SerializeToString())


def messages_of(declared, scope=""):
    for message in declared:
        if not message.GetOptions().map_entry:
            yield scope + message.name, message
            yield from messages_of(message.nested_types, f"{scope}{message.name}.")


def fields_of(descriptor):
    """The generated schemas declare an extension inside the message that it extends."""
    return [*descriptor.fields, *descriptor.extensions]


def is_map(field):
    return field.message_type is not None and field.message_type.GetOptions().map_entry


def get(message, field):
    return message.Extensions[field] if field.is_extension else getattr(message, field.name)


def is_set(message, field):
    return any(each.number == field.number for each, _ in message.ListFields())


def random_scalar(rng, field):
    if field.enum_type:
        return rng.choice(field.enum_type.values).number
    return rng.choice(BYTES if field.type == Field.TYPE_BYTES else VALUES[field.cpp_type])


def fill(rng, message, depth):
    message.SetInParent()
    fields = fields_of(message.DESCRIPTOR)
    # The last field of a oneof wins.
    rng.shuffle(fields)
    for field in fields:
        if field.is_required or (depth < MAX_DEPTH and rng.random() < 0.7):
            for _ in range(rng.choice([1, 2]) if field.is_repeated else 1):
                add_value(rng, message, field, depth)


def add_value(rng, message, field, depth):
    if is_map(field):
        key_field, value_field = field.message_type.fields
        key = random_scalar(rng, key_field)
        if value_field.message_type:
            fill(rng, get(message, field)[key], depth + 1)
        else:
            get(message, field)[key] = random_scalar(rng, value_field)
    elif field.message_type:
        fill(rng, get(message, field).add() if field.is_repeated else get(message, field), depth + 1)
    elif field.is_repeated:
        get(message, field).append(random_scalar(rng, field))
    elif field.is_extension:
        message.Extensions[field] = random_scalar(rng, field)
    else:
        setattr(message, field.name, random_scalar(rng, field))


def values_of(message, field):
    """Returns the values that a record has. The entries of a map are messages."""
    value = get(message, field)
    if is_map(field):
        entry = message_factory.GetMessageClass(field.message_type)
        return [entry(key=key, value=value[key]) for key in value]
    if field.is_repeated:
        return list(value)
    return [value] if is_set(message, field) else []


def compare_messages(written, read):
    sources = fields_of(written.DESCRIPTOR)
    for field in fields_of(read.DESCRIPTOR):
        # A field keeps its meaning with its name, or else with its number.
        namesakes = [each for each in sources if each.name == field.name]
        for source in namesakes or [each for each in sources if each.number == field.number]:
            compare_fields(written, source, read, field)


def compare_fields(written, source, read, field):
    given, found = values_of(written, source), values_of(read, field)
    if field.containing_oneof and source.containing_oneof and not given and not found:
        return
    if is_unknown_symbol(source, field, given):
        return
    if not (source.is_repeated or field.is_repeated or source.message_type or field.message_type):
        given, found = [get(written, source)], [get(read, field)]
    if is_map(source) or is_map(field):
        # A map has no order, and keeps one entry for each key.
        if len(found) > len(given) or (given and not found) or (is_map(source) and len(found) < len(given)):
            raise Difference(f"{field.full_name}: {len(given)} entries became {len(found)}")
        for value in found:
            require_any(given, source, value, field)
        return
    if len(given) != len(found):
        raise Difference(f"{field.full_name}: {len(given)} values became {len(found)}")
    for before, after in zip(given, found):
        compare_values(before, source, after, field)


def require_any(given, source, value, field):
    for each in given:
        try:
            return compare_values(each, source, value, field)
        except Difference:
            continue
    raise Difference(f"{field.full_name}: no written entry is {value!r}")


def is_unknown_symbol(source, field, given):
    """Tests whether a value is one that the reader's enum has neither by name nor by number."""
    if is_map(source) and is_map(field):
        values = [entry.value for entry in given]
        return is_unknown_symbol(source.message_type.fields[1], field.message_type.fields[1], values)
    if not (source.enum_type and field.enum_type) or (source.is_repeated and not field.is_repeated):
        return False
    symbols = [source.enum_type.values_by_number[number] for number in given]
    known = field.enum_type
    return any(each.number not in known.values_by_number and each.name not in known.values_by_name for each in symbols)


def compare_values(before, source, after, field):
    if source.message_type and field.message_type:
        numbers = [{each.number for each in fields_of(one.message_type)} for one in (source, field)]
        is_replaced = source.message_type.name != field.message_type.name and numbers[0].isdisjoint(numbers[1])
        if is_replaced and before.ListFields():
            raise Difference(f"{field.full_name}: another message reads nothing of it")
        return compare_messages(before, after)
    if source.message_type and field.type == Field.TYPE_BYTES:
        after = type(before).FromString(after)
    if source.enum_type and field.enum_type:
        namesake = field.enum_type.values_by_name.get(source.enum_type.values_by_number[before].name)
        before = before if namesake is None else namesake.number
    before, after = (each.encode() if isinstance(each, str) else each for each in (before, after))
    is_text_lost = field.type == Field.TYPE_STRING and after.decode(errors="replace").encode() != after
    if before != after or is_text_lost:
        raise Difference(f"{field.full_name}: {before!r} became {after!r}")


def first_difference(writer, reader):
    rng = random.Random(0)
    readers = dict(messages_of(reader.message_types_by_name.values()))
    for name, descriptor in messages_of(writer.message_types_by_name.values()):
        for _ in range(RECORDS_PER_MESSAGE if name in readers else 0):
            written = message_factory.GetMessageClass(descriptor)()
            fill(rng, written, 0)
            try:
                read = message_factory.GetMessageClass(readers[name]).FromString(written.SerializeToString())
                if not read.IsInitialized():
                    raise Difference(f"{name} lacks a required field")
                compare_messages(written, read)
            except (Difference, DecodeError) as error:
                return str(error)
    return None


for line in sys.stdin:
    pair = json.loads(line)
    print(json.dumps(first_difference(load(pair["writer"]), load(pair["reader"]))))
