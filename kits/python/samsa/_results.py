"""The control API's results. They are plain dictionaries with its field names."""

from typing import Any, Literal, NotRequired, TypedDict

# Marks a field that can be None. Unlike with Optional, json.loads(record["value"]) passes mypy without a check.
MaybeNone = Any

GroupState = Literal[
    "Empty", "PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling", "Stable", "Dead", "NotReady"
]
ShareState = Literal["available", "acquired", "acknowledged", "archived"]


class Header(TypedDict):
    """A record header. ``valueBase64`` is present if the value is not UTF-8."""

    name: str
    value: str | MaybeNone
    valueBase64: NotRequired[str]


class Record(TypedDict):
    """A record as consumers see it. The ``value`` of a tombstone is None.

    ``keyBase64`` and ``valueBase64`` are present if the bytes are not UTF-8, and ``decodedKey`` and
    ``decodedValue`` if they have a schema.
    """

    topic: str
    partition: int
    offset: int
    timestampMs: int
    timestampType: Literal["CreateTime", "LogAppendTime"]
    key: str | MaybeNone
    value: str | MaybeNone
    headers: list[Header]
    producerId: int
    producerEpoch: int
    isTransactional: bool
    keyBase64: NotRequired[str]
    valueBase64: NotRequired[str]
    decodedKey: NotRequired[Any]
    decodedValue: NotRequired[Any]


class ShareRecord(Record):
    """A record with its delivery state in a share group."""

    state: ShareState
    deliveryCount: int
    memberId: str | MaybeNone
    lockedUntilMs: int | MaybeNone


class Assignment(TypedDict):
    topic: str
    partitions: list[int]


class Member(TypedDict):
    memberId: str
    instanceId: str | MaybeNone
    clientId: str
    clientHost: str
    subscription: list[str]
    assignment: list[Assignment]
    tasks: NotRequired[dict[Literal["active", "standby", "warmup"], list[str]]]


class Group(TypedDict):
    groupId: str
    state: GroupState
    type: Literal["classic", "consumer", "share", "streams", "unknown"]
    members: list[Member]


class AssignedGroup(Group):
    #: The records that ``poll`` has returned during the wait; absent without ``poll``.
    polled: list[Any]


class PartitionLag(TypedDict):
    """A group's lag in one partition; None if the partition has no leader."""

    topic: str
    partition: int
    lag: int | MaybeNone


class CommittedOffset(PartitionLag):
    offset: int
    metadata: str | MaybeNone


class GroupOffsets(TypedDict):
    offsets: list[CommittedOffset]
    uncommitted: list[PartitionLag]
    lag: int | MaybeNone
    usesLocalReplicas: NotRequired[bool]


class JournalReason(TypedDict):
    kind: str
    message: str
    error: NotRequired[str]
    topic: NotRequired[str]
    partition: NotRequired[int]


class JournalEntry(TypedDict):
    """A client request with its response. Both have the protocol's field names."""

    number: int
    broker: int
    api: str
    version: int
    correlationId: int
    clientId: str | MaybeNone
    connection: str
    listener: str
    atMs: int
    outcome: Literal["answered", "unanswered", "disconnected"] | MaybeNone
    durationMs: float | MaybeNone
    errors: list[str]
    faults: list[int]
    requestBytes: int
    responseBytes: int
    request: dict[str, Any]
    response: dict[str, Any] | MaybeNone
    reasons: NotRequired[list[JournalReason]]
