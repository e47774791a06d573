"""A random Protobuf schema, whose records Google's library writes and reads."""
import base64
import contextlib
import math

from google.protobuf import (any_pb2, descriptor_pb2, descriptor_pool, duration_pb2, empty_pb2, field_mask_pb2,
                             json_format, message_factory, struct_pb2, timestamp_pb2, wrappers_pb2)
from google.protobuf.message import DecodeError
from google.protobuf.unknown_fields import UnknownFieldSet

from scalars import KEYS, TEXTS, binary, floating, integer

Field = descriptor_pb2.FieldDescriptorProto
IMPORTED = [any_pb2, duration_pb2, field_mask_pb2, struct_pb2, timestamp_pb2, wrappers_pb2]
WELL_KNOWN = [f"google.protobuf.{name}" for name in (
    "Any Any Any Duration FieldMask Struct Value ListValue Timestamp FloatValue DoubleValue Int64Value "
    "UInt32Value BytesValue StringValue BoolValue").split()]
MAP_KEYS = "STRING BOOL INT32 INT64 UINT32 UINT64 SINT32 SINT64 FIXED32 FIXED64 SFIXED32 SFIXED64".split()
SCALARS = [*MAP_KEYS, "FLOAT", "FLOAT", "DOUBLE", "BYTES"]
# Field 999 with the varint 7.
UNKNOWN_FIELD = b"\xb8\x3e\x07"


class ProtobufCase:
    # The message indexes of the first message.
    prefix = b"\0"

    def __init__(self, rng):
        self.rng = rng
        file = descriptor_pb2.FileDescriptorProto(name="shop.proto", package="shop")
        file.syntax = rng.choice(["proto2", "proto3"])
        file.dependency.extend(each.DESCRIPTOR.name for each in IMPORTED)
        file.enum_type.add(name="Color", value=[{"name": "RED", "number": 0}, {"name": "BLUE", "number": -2}])
        for index, count in enumerate([12, 4, 2]):
            self.add_message(file, f"M{index}", count)
        self.schema = base64.b64encode(file.SerializeToString()).decode()
        self.pool = descriptor_pool.DescriptorPool()
        for each in [*IMPORTED, empty_pb2]:
            self.pool.AddSerializedFile(each.DESCRIPTOR.serialized_pb)
        self.pool.Add(file)

    def add_message(self, file, name, count):
        rng = self.rng
        message = file.message_type.add(name=name, oneof_decl=[{"name": "choice"}])
        labels = [Field.LABEL_OPTIONAL, Field.LABEL_OPTIONAL, Field.LABEL_REPEATED]
        for number in range(1, count + 1):
            field = message.field.add(name=f"field_n{number}", number=number, label=rng.choice(labels))
            if number <= 2:
                field.label, field.oneof_index = Field.LABEL_OPTIONAL, 0
            elif rng.random() < 0.2:
                entry = message.nested_type.add(name=f"FieldN{number}Entry", options={"map_entry": True})
                field.label, field.type = Field.LABEL_REPEATED, Field.TYPE_MESSAGE
                field.type_name = f".shop.{name}.{entry.name}"
                entry.field.add(name="key", number=1, label=Field.LABEL_OPTIONAL, type=f"TYPE_{rng.choice(MAP_KEYS)}")
                field = entry.field.add(name="value", number=2, label=Field.LABEL_OPTIONAL)
            self.set_type(field)
        if file.syntax == "proto2":
            message.extension_range.add(start=100, end=200)
            for number in range(100, 100 + count // 2):
                self.set_type(file.extension.add(
                    name=f"{name.lower()}_x{number}", number=number, extendee=f".shop.{name}", label=rng.choice(labels)))

    def set_type(self, field):
        name = self.rng.choice(self.rng.choice([SCALARS, WELL_KNOWN, ["shop.Color", "shop.M0", "shop.M1", "shop.M2"]]))
        if name in SCALARS:
            field.type = Field.Type.Value(f"TYPE_{name}")
        else:
            field.type = Field.TYPE_ENUM if name == "shop.Color" else Field.TYPE_MESSAGE
            field.type_name = f".{name}"

    def new(self, name="shop.M0"):
        return message_factory.GetMessageClass(self.pool.FindMessageTypeByName(name))()

    def scalar(self, field):
        rng = self.rng
        name = Field.Type.Name(field.type).removeprefix("TYPE_")
        if name[-2:].isdigit():
            return integer(rng, int(name[-2:]), signed=name[0] not in "UF")
        if name in ("FLOAT", "DOUBLE"):
            return floating(rng, name[0].lower())
        if name == "ENUM":
            return rng.choice([0, -2] if field.enum_type.is_closed else [0, -2, 9])
        return binary(rng) if name == "BYTES" else rng.choice([True, False] if name == "BOOL" else TEXTS + KEYS)

    def fill(self, message, depth):
        rng, name = self.rng, message.DESCRIPTOR.name
        message.SetInParent()
        if name == "Any":
            content = self.new(rng.choice([*WELL_KNOWN, "shop.M1", "shop.M2", "google.protobuf.Empty"]))
            self.fill(content, depth - 1)
            type_name = "other.Book" if self.has_opaque_data and rng.random() < 0.5 else content.DESCRIPTOR.full_name
            message.type_url = f"{rng.choice(['type.googleapis.com', 'example.org/types'])}/{type_name}"
            message.value = content.SerializeToString(deterministic=True)
        elif name in ("Timestamp", "Duration"):
            message.FromNanoseconds(integer(rng, 64))
        elif name == "FieldMask":
            message.paths.extend(rng.sample(["a", "user.display_name"], rng.randrange(3)))
        elif name in ("Struct", "ListValue", "Value"):
            number = floating(rng, "d")
            item = rng.choice([None, True, rng.choice(TEXTS), number if math.isfinite(number) else 1, [], {"@type": 1}])
            json_format.ParseDict({"Struct": {rng.choice(KEYS): item}, "ListValue": [item], "Value": item}[name], message)
        else:
            extensions = sorted(self.pool.FindAllExtensions(message.DESCRIPTOR), key=lambda each: each.number)
            for field in [*message.DESCRIPTOR.fields, *extensions]:
                if rng.random() < 0.6 and (depth > 0 or not field.message_type):
                    self.fill_field(message, field, depth - 1)
            if self.has_opaque_data and name.startswith("M"):
                message.MergeFromString(UNKNOWN_FIELD)

    def fill_field(self, message, field, depth):
        target = message.Extensions[field] if field.is_extension else getattr(message, field.name)
        if field.is_repeated:
            for _ in range(self.rng.randint(1, 2)):
                self.add_item(target, field, depth)
        elif field.message_type:
            self.fill(target, depth)
        elif field.is_extension:
            message.Extensions[field] = self.scalar(field)
        else:
            setattr(message, field.name, self.scalar(field))

    def add_item(self, target, field, depth):
        if not field.message_type:
            target.append(self.scalar(field))
        elif not field.message_type.GetOptions().map_entry:
            self.fill(target.add(), depth)
        else:
            key, value = field.message_type.fields
            if value.message_type:
                self.fill(target[self.scalar(key)], depth)
            else:
                target[self.scalar(key)] = self.scalar(value)

    def random_record(self):
        self.has_opaque_data = self.rng.random() < 0.25
        message = self.new()
        self.fill(message, 2)
        return message.SerializeToString(deterministic=True)

    def meaning(self, value):
        """Returns a comparable form that ignores the order of fields and map entries, also inside an Any."""
        if hasattr(value, "ListFields"):
            # ProtoJSON shows a Value as null regardless of the enum number, and also if it has no kind.
            if value.DESCRIPTOR.name == "Value" and value.WhichOneof("kind") in ("null_value", None):
                return None
            fields = {field.number: self.meaning(item) for field, item in value.ListFields()}
            if value.DESCRIPTOR.name == "Any":
                with contextlib.suppress(KeyError, DecodeError):
                    fields[2] = self.meaning(self.new(value.type_url.split("/")[-1]).FromString(value.value))
            return fields, self.meaning(UnknownFieldSet(value))
        if hasattr(value, "items"):
            return {key: self.meaning(item) for key, item in value.items()}
        if isinstance(value, UnknownFieldSet):
            return sorted((each.field_number, repr(self.meaning(each.data))) for each in value)
        return repr(value) if isinstance(value, (int, float, str, bytes)) else [self.meaning(each) for each in value]

    def verify(self, original, shown, produced, is_mutated):
        expected = self.meaning(self.new().FromString(original))
        assert self.meaning(self.new().FromString(produced)) == expected, "the produced message differs"
        # ProtoJSON has no form for unknown fields and types.
        if '"@unknown"' not in shown and '"type_url"' not in shown:
            # Python checks the range of a float before rounding, so it rejects the shortest form of the largest.
            shown = shown.replace("3.4028235e+38", "3.4028234663852886e+38")
            parsed = json_format.Parse(shown, self.new(), descriptor_pool=self.pool)
            assert self.meaning(parsed) == expected, "the shown JSON is another message"

    def verify_generated(self, text, data):
        message = self.new().FromString(data)
        assert message.IsInitialized(), "a required field is missing"
        parsed = json_format.Parse(text, self.new(), descriptor_pool=self.pool)
        assert self.meaning(parsed) == self.meaning(message), "the generated JSON is another message"
        # Printing checks the ranges of the well-known types.
        json_format.MessageToJson(message, descriptor_pool=self.pool)
