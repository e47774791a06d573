"""Runs kits/behaviours.json, which the Node API and all kits must satisfy."""

import base64
import json
import os
import re
import socket
from contextlib import ExitStack
from pathlib import Path

import pytest
from samsa import Samsa, SamsaError

TABLE = Path(os.environ.get("SAMSA_BEHAVIOURS") or Path(__file__).parents[2] / "behaviours.json")
LIST_GROUPS = bytes.fromhex("0000000a0010000000000007ffff")
WAIT = {"timeout_ms": 200}


@pytest.fixture(scope="module")
def cluster():
    with Samsa("--brokers", "3", config={"default.replication.factor": 1, "broker.session.timeout.ms": 9000}) as samsa:
        yield samsa


def operations(samsa, scope, directory):
    def next_test():
        scope.close()
        scope.enter_context(samsa.test_scope())

    def seed_file(name, content):
        (directory / name).write_text(content, "utf-8")
        samsa.seed(str(directory / name))

    def send_list_groups(count):
        host, port = samsa.bootstrap_servers.split(",")[0].split(":")
        with socket.create_connection((host, int(port))) as connection, connection.makefile("rb") as responses:
            for _ in range(count):
                connection.sendall(LIST_GROUPS)
                assert responses.read(int.from_bytes(responses.read(4), "big"))

    def hex_value(record):
        return (base64.b64decode(record["valueBase64"]) if "valueBase64" in record else record["value"].encode()).hex()

    return {
        "nextTest": next_test,
        "reset": samsa.reset,
        "seed": samsa.seed,
        "writeFile": lambda name, content: (directory / name).write_text(content, "utf-8"),
        "seedFile": seed_file,
        "produce": lambda topic, record, schemas: samsa.produce(topic, record, **schemas),
        "produceMany": lambda topic, count: samsa.produce(topic, *["a"] * count),
        "produceHex": lambda topic, value: samsa.produce(topic, {"value": bytes.fromhex(value)}),
        "sendListGroups": send_list_groups,
        "recordCount": lambda topic: len(samsa.records(topic)),
        "shareRecordCount": lambda group: len(samsa.share_records(group)),
        "requestCount": lambda api: len(samsa.requests(api=api)),
        "hexValues": lambda topic: [hex_value(record) for record in samsa.records(topic)],
        "decodedValues": lambda topic: [record.get("decodedValue") for record in samsa.records(topic)],
        "waitForMessages": lambda *args: len(samsa.wait_for_messages(*args, **WAIT)),
        "waitForProcessed": lambda *args: samsa.wait_for_processed(*args, **WAIT),
        "waitForIdle": lambda *groups: samsa.wait_for_idle(**({"groups": groups} if groups else {}), **WAIT),
        "waitForCommit": lambda *args: samsa.wait_for_commit(*args, **WAIT),
        "waitForGroup": lambda group, members: samsa.wait_for_group(group, members=members, **WAIT),
        "fault": lambda kind, spec: samsa.fault(kind, **spec),
        "redeliver": lambda group, records: samsa.redeliver(group, **records),
        "expireLocks": samsa.expire_locks,
        "reportHas": lambda text: text in samsa.report(),
        "post": lambda path, body: samsa.call("POST", path, body),
    }


@pytest.mark.parametrize("behaviour", json.loads(TABLE.read_bytes()), ids=lambda each: each["name"])
def test_behaviour(cluster, behaviour, tmp_path):
    with ExitStack() as scope:
        run = operations(cluster, scope, tmp_path)
        run["nextTest"]()
        for step in behaviour["steps"]:
            name, *args = step["do"]
            if "fails" in step:
                with pytest.raises(SamsaError, match=re.escape(step["fails"])):
                    run[name](*args)
            else:
                result = run[name](*args)
                assert "equals" not in step or result == step["equals"], step
