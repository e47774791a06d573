"""Generates random schemas and records, and verifies what samsa made of them.

Usage: reference.py generate FORMAT FIRST_SEED LAST_SEED
       reference.py verify FORMAT RESULTS_FILE
       reference.py decode FORMAT GENERATED_FILE
"""
import json
import random
import sys

from avro_case import AvroCase
from protobuf_case import ProtobufCase

RECORDS_PER_SCHEMA = 20


def mutate(rng, data):
    position = rng.randrange(max(len(data), 1))
    return data[:position] + rng.randbytes(1) + data[position + 1:]


def generate(case_type, first, last):
    for seed in range(int(first), int(last) + 1):
        rng = random.Random(seed)
        case = case_type(rng)
        records = [case.random_record() for _ in range(RECORDS_PER_SCHEMA)]
        yield {
            "seed": seed,
            "schema": case.schema,
            "valid": [(case.prefix + each).hex() for each in records],
            "mutated": [(case.prefix + mutate(rng, each)).hex() for each in records],
        }


def verify(case_type, path):
    with open(path, encoding="utf-8") as file:
        results = json.load(file)
    for result in results:
        case = case_type(random.Random(result["seed"]))
        for record in result["records"]:
            original, produced = (bytes.fromhex(record[name]).removeprefix(case.prefix) for name in ("original", "produced"))
            try:
                case.verify(original, record["shown"], produced, record["isMutated"])
            except Exception as error:
                yield {"seed": result["seed"], "error": repr(error), **record}


def decode(case_type, path):
    with open(path, encoding="utf-8") as file:
        results = json.load(file)
    for result in results:
        case = case_type(random.Random(result["seed"]))
        for record in result["records"]:
            try:
                case.verify_generated(record["json"], bytes.fromhex(record["hex"]).removeprefix(case.prefix))
            except Exception as error:
                yield {"seed": result["seed"], "error": repr(error), **record}


command, schema_type, *arguments = sys.argv[1:]
run = {"generate": generate, "verify": verify, "decode": decode}[command]
print(json.dumps(list(run({"AVRO": AvroCase, "PROTOBUF": ProtobufCase}[schema_type], *arguments))))
