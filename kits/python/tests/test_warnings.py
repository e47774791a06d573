import socket
import struct
from contextlib import nullcontext

import pytest

from samsa import Samsa, SamsaError

UNFIRED_FAULT = """
def test_unfired(samsa):
    samsa.fault("drop", api="Produce", topic="odrers")
    issue_warnings(samsa.call("POST", "/reset?checkFaults=false"))

from samsa._errors import issue_warnings
"""

NOTICE = """
from samsa._errors import issue_warnings

def test_notice():
    text = "Group billing skipped orders-0@0, which this test wrote"
    issue_warnings({"warnings": [text], "findings": [{"level": "notice", "text": text}]})
"""


@pytest.mark.parametrize(
    "action, outcomes",
    [
        ("error", {"passed": 1, "warnings": 1}),
        ("error::samsa.SamsaWarning", {"failed": 1, "warnings": 0}),
        ("ignore", {"passed": 1, "warnings": 0}),
    ],
)
def test_a_warning_fails_only_on_request(pytester, action, outcomes):
    pytester.makepyfile(test_unfired=UNFIRED_FAULT)
    result = pytester.runpytest_subprocess("-W", action)
    result.assert_outcomes(**outcomes)
    if outcomes["warnings"]:
        result.stdout.fnmatch_lines(["*test_unfired.py:3: SamsaWarning: Fault * never fired*"])


def join_and_commit(samsa):
    """Commits offset 1 of orders-0 as a member of the group billing, without a fetch."""
    host, port = samsa.bootstrap_servers.split(":")
    with socket.create_connection((host, int(port))) as connection, connection.makefile("rb") as responses:

        def send(api_key, version, body):
            request = struct.pack(">hhihx", api_key, version, 0, -1) + body
            connection.sendall(struct.pack(">i", len(request)) + request)
            return responses.read(int.from_bytes(responses.read(4), "big"))

        # ConsumerGroupHeartbeat, with the member id "m"
        joined = send(68, 0, b"\x08billing\x02m" + struct.pack(">ixxi", 0, 30_000) + b"\x02\x07orders\0\x01\0")
        epoch = joined.partition(b"\x02m")[2][:4]
        # OffsetCommit
        send(8, 9, b"\x08billing" + epoch + b"\x02m\0\x02\x07orders\x02" + struct.pack(">iqi4x", 0, 1, -1))


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("scope", [lambda _: nullcontext(), Samsa.test_scope], ids=["no scope", "scope"])
@pytest.mark.parametrize("is_seeded, text", [(False, "skipped orders-0@0"), (True, "skipped the seeded orders-0@0")])
def test_skipped_records_fail_a_wait(scope, is_seeded, text):
    records = [{"value": "a"}] if is_seeded else []
    # The seeded group makes the coordinator available.
    seed = {"topics": {"orders": {"records": records}}, "groups": {"other": {"offsets": {"orders": 0}}}}
    with Samsa(seed=seed) as samsa, scope(samsa):
        if not is_seeded:
            samsa.produce("orders", "a")
        join_and_commit(samsa)
        with pytest.raises(SamsaError, match=f"{text}.*allow_skipped=True"):
            samsa.wait_for_processed("billing")
        samsa.wait_for_processed("billing", allow_skipped=True)


@pytest.mark.parametrize("action", ["error", "error::samsa.SamsaWarning"])
def test_a_notice_never_fails(pytester, action):
    pytester.makepyfile(test_notice=NOTICE)
    pytester.runpytest_subprocess("-W", action).assert_outcomes(passed=1, warnings=1)


@pytest.mark.parametrize("scope", [lambda _: nullcontext(), Samsa.test_scope], ids=["no scope", "scope"])
def test_a_fault_that_never_fired_fails_without_hiding_an_error(scope):
    with pytest.raises(SamsaError, match="odrers.* never fired"), Samsa() as samsa, scope(samsa):
        samsa.fault("drop", api="Produce", topic="odrers")
    assert not samsa._is_running()
    with pytest.raises(KeyError, match="(?s)real cause.*never fired"), Samsa() as samsa, scope(samsa):
        samsa.fault("drop", api="Produce", topic="odrers")
        raise KeyError("the real cause")


def test_a_reset_without_a_scope_fails_for_a_fault_that_never_fired():
    with Samsa() as samsa:
        samsa.fault("drop", api="Produce", topic="odrers")
        with pytest.raises(SamsaError, match="a reset removed it"):
            samsa.reset()
