"""The keyword arguments of the kit's methods."""

import os
from collections.abc import Mapping, Sequence
from typing import Any, Literal, TypedDict

from ._results import GroupState

Seed = Mapping[str, Any] | str | os.PathLike[str]
FaultKind = Literal[
    "error",
    "delay",
    "disconnect",
    "drop",
    "throttle",
    "blackhole",
    "corrupt",
    "hold",
    "breakpoint",
    "capVersions",
    "asVersion",
    "down",
    "diskFull",
    "ioError",
    "certificate",
    "fenceBroker",
]


class SamsaOptions(TypedDict, total=False):
    """The keyword arguments of :class:`Samsa`, for the fixture ``samsa_options``."""

    seed: Seed | Sequence[Seed] | None
    config: Mapping[str, Any] | None
    clock: str | None
    as_version: str | None
    tls: bool
    users: Mapping[str, str] | None
    iam_users: Mapping[str, str] | None
    schema_registry: bool
    control_token: str | None
    profile: str | None
    project: str | os.PathLike[str] | None
    fail_on_warnings: bool


class SchemaOptions(TypedDict, total=False):
    key_schema: str | Mapping[str, Any] | None
    value_schema: str | Mapping[str, Any] | None


class RecordQuery(TypedDict, total=False):
    partition: int
    from_: int
    from_time: int | str
    until_time: int | str
    max: int
    isolation: Literal["read_uncommitted", "read_committed"]
    decode: bool


class ShareQuery(TypedDict, total=False):
    topic: str
    partition: int
    delivery_count: int
    max: int
    decode: bool


class RequestFilter(TypedDict, total=False):
    client_id: str
    connection: str
    broker: int
    error: str
    after: int


class JournalOptions(RequestFilter, total=False):
    all: bool
    max: int


class MemberFilter(TypedDict, total=False):
    member_id: str
    client_id: str


class RecordFilter(TypedDict, total=False):
    topic: str
    partition: int
    offset: int


class FaultOptions(TypedDict, total=False):
    """The options of all kinds of faults. The broker rejects those that a kind does not have."""

    api: str | Sequence[str]
    error: str | int
    message: str
    when: Literal["before", "after"]
    ms: float
    max: int
    min: int
    release: str
    path: str
    operation: Literal["read", "write", "sync"]
    code: str
    problem: Literal["expired", "foreign", "otherHost"]
    client_id: str
    topic: str
    partition: int
    group: str
    transactional_id: str
    key: str
    value: str
    header: str
    broker: int
    connection: str
    once: bool
    times: int
    on_call: int
    probability: float
    seed: int


class WaitOptions(TypedDict, total=False):
    timeout_ms: float


class MessagesOptions(RecordQuery, WaitOptions):
    pass


class ShareWaitOptions(ShareQuery, WaitOptions):
    pass


class RequestOptions(RequestFilter, WaitOptions):
    pass


class AssignmentOptions(WaitOptions, total=False):
    topics: Sequence[str]
    client_id: str
    fetching: bool


class ProcessedOptions(WaitOptions, total=False):
    allow_skipped: bool


class IdleOptions(ProcessedOptions, total=False):
    groups: Sequence[str]
    settle_ms: int


class CommitOptions(WaitOptions, total=False):
    partition: int


class GroupOptions(WaitOptions, total=False):
    state: GroupState
