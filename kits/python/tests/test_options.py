import inspect
import re
from importlib import metadata
from typing import get_args

import pytest

from samsa import Samsa, SamsaError, _options, _process, typed
from samsa._names import json_names


def test_each_test_gets_the_options_of_its_directory(pytester):
    fixture = 'import pytest\n@pytest.fixture(scope="session")\n'
    pytester.makeconftest(fixture + "def service(samsa_session):\n  print('STARTED')\n  return samsa_session")
    # Equal options of two directories keep the broker.
    for number, profile in enumerate(["test", "test", "strict", "fast"]):
        directory = pytester.mkpydir(f"directory_{number}")
        if profile != "fast":
            (directory / "conftest.py").write_text(f"{fixture}def samsa_options(): return dict(profile='{profile}')")
        tests = [
            f"def test_{name}({name}): assert {name}.call('GET', '/health')['profile'] == '{profile}'"
            for name in ["service", "samsa_isolated", "samsa"]
        ]
        tests.append("def test_same_broker(service, samsa): assert service is samsa")
        (directory / "test_profile.py").write_text("\n".join(tests))
    result = pytester.runpytest_subprocess("-s")
    result.assert_outcomes(passed=16)
    assert result.stdout.str().count("STARTED") == 3


@pytest.mark.parametrize(
    "call, message",
    [
        (lambda samsa: samsa.wait_for_idle(timeout_sm=1), "timeout_sm; expected one of groups, settle_ms, "),
        (lambda samsa: samsa.wait_for_idle(timeout_ms="1s"), "timeout_ms must be an integer"),
        (lambda samsa: samsa.records("orders", start=1), "partition, from_, from_time, until_time, max"),
        (lambda samsa: samsa.records("orders", from_="a"), "from_ must be"),
        (lambda samsa: samsa.fault("diskFull", client_id="a"), "diskFull fault: unknown option client_id"),
        (lambda samsa: samsa.fault("diskFull", on_call=0), "diskFull fault: on_call must be"),
        (lambda samsa: samsa.records("clientId"), "Topic clientId does not exist"),
        (lambda samsa: samsa.call("POST", "/wait/idle", {"timeoutMs": "1s"}), "timeoutMs must be"),
    ],
)
def test_errors_spell_options_as_the_caller_does(samsa, call, message):
    with pytest.raises(SamsaError, match=re.escape(message)):
        call(samsa)


def test_types_match_the_control_api(samsa):
    paths = samsa.call("GET", "/openapi.json")["paths"]

    def request(path):
        return paths[path]["post"]["requestBody"]["content"]["application/json"]["schema"]["properties"]

    def response(path):
        return paths[path]["post"]["responses"]["200"]["content"]["application/json"]["schema"]

    for result, schema in [
        (typed.Record, response("/wait/messages")["properties"]["records"]["items"]),
        (typed.ShareRecord, response("/wait/share-records")["properties"]["records"]["items"]),
        (typed.Group, response("/wait/group")),
        (typed.Member, response("/wait/group")["properties"]["members"]["items"]),
        (typed.CommittedOffset, response("/wait/commit")),
        (typed.JournalEntry, response("/wait/request")),
    ]:
        assert set(result.__annotations__) == set(schema["properties"])
        assert result.__required_keys__ == set(schema["required"])
    for path, options, arguments in [
        ("/faults", _options.FaultOptions, {"kind"}),
        ("/wait/messages", _options.MessagesOptions, {"topic", "count"}),
        ("/wait/assignment", _options.AssignmentOptions, {"groupId"}),
        ("/wait/processed", _options.ProcessedOptions, {"groupId", "topic"}),
        ("/wait/idle", _options.IdleOptions, set()),
        ("/wait/commit", _options.CommitOptions, {"groupId", "topic", "offset"}),
        ("/wait/group", _options.GroupOptions, {"groupId", "members"}),
        ("/wait/share-records", _options.ShareWaitOptions, {"groupId", "count", "state"}),
        ("/wait/request", _options.RequestOptions, {"api"}),
    ]:
        assert set(json_names(options.__annotations__)) | arguments == set(request(path))
    assert set(get_args(typed.FaultKind)) == set(request("/faults")["kind"]["enum"])
    assert list(typed.SamsaOptions.__annotations__) == inspect.getfullargspec(Samsa).kwonlyargs


def test_an_older_executable_is_rejected(tmp_path, monkeypatch):
    older = tmp_path / "samsa"
    older.write_text("#!/bin/sh\necho 0.4.9\n")
    older.chmod(0o755)
    monkeypatch.setattr(_process, "find_executable", lambda: str(older))
    with pytest.raises(SamsaError, match=f"version {metadata.version('samsa-kafka')}, but .* older version 0.4.9"):
        Samsa()


def test_the_output_of_a_wrapper_is_skipped(tmp_path, monkeypatch):
    wrapper = tmp_path / "samsa"
    preamble = """#!/bin/sh\necho '{ text }'\necho '{"status":"info"}'\n"""
    wrapper.write_text(f'{preamble}exec "{_process.find_executable()}" "$@"\n')
    wrapper.chmod(0o755)
    monkeypatch.setattr(_process, "find_executable", lambda: str(wrapper))
    with Samsa() as broker:
        assert broker.call("GET", "/health")["bootstrapServers"] == broker.bootstrap_servers


def test_a_failed_start_has_its_cause():
    with pytest.raises(SamsaError, match="code 1 during startup: fehlt-ä.yaml: no such file in "):
        Samsa(project="fehlt-ä.yaml")


def test_a_broker_has_one_address_from_its_creation():
    broker = Samsa("--user", "alice:secret")
    address = broker.bootstrap_servers
    with broker:
        assert broker.call("GET", "/health")["bootstrapServers"] == address
        assert broker.client_config()["sasl.password"] == "secret"
