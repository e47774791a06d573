import socket
import struct

import pytest

from samsa import Samsa

UNREAD_INPUT = """
def test_unread(samsa):
    samsa.seed({"topics": {"orders": {"records": [{"value": "a"}]}}, "groups": {"billing": {"offsets": {"orders": 1}}}})
    samsa.produce("refunds", "a")
    samsa.wait_for_processed("billing", "orders")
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
def test_unread_input_fails_only_on_request(pytester, action, outcomes):
    pytester.makepyfile(test_unread=UNREAD_INPUT)
    result = pytester.runpytest_subprocess("-W", action)
    result.assert_outcomes(**outcomes)
    if outcomes["warnings"]:
        result.stdout.fnmatch_lines(["*test_unread.py:4: SamsaWarning: No group reads refunds*"])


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


@pytest.mark.filterwarnings("error")
def test_skipped_writes_follow_a_general_error_filter():
    # The seeded group makes the coordinator available.
    seed = {"topics": {"orders": {}}, "groups": {"other": {"offsets": {"orders": 0}}}}
    with Samsa(seed=seed) as samsa, samsa.test_scope():
        samsa.produce("orders", "a")
        join_and_commit(samsa)
        with pytest.raises(UserWarning, match="skipped orders-0@0"):
            samsa.wait_for_processed("billing")


@pytest.mark.parametrize("action", ["error", "error::samsa.SamsaWarning"])
def test_a_notice_never_fails(pytester, action):
    pytester.makepyfile(test_notice=NOTICE)
    pytester.runpytest_subprocess("-W", action).assert_outcomes(passed=1, warnings=1)
