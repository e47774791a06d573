"""The control API's results. They are plain dictionaries with its field names."""

from typing import Any, Literal, TypedDict, Union

# Marks a field that can be None. Unlike with Optional, json.loads(record["value"]) passes mypy without a check.
MaybeNone = Any

GroupState = Literal[
    "Empty", "PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling", "Stable", "Dead", "NotReady"
]
ShareState = Literal["available", "acquired", "acknowledged", "archived"]


class _OptionalHeaderFields(TypedDict, total=False):
    valueBase64: str


class Header(_OptionalHeaderFields):
    """A record header. ``valueBase64`` is present if the value is not UTF-8."""

    name: str
    value: Union[str, MaybeNone]


class _OptionalRecordFields(TypedDict, total=False):
    keyBase64: str
    valueBase64: str
    decodedKey: Any
    decodedValue: Any


class Record(_OptionalRecordFields):
    """A record as consumers see it. The ``value`` of a tombstone is None.

    ``keyBase64`` and ``valueBase64`` are present if the bytes are not UTF-8, and ``decodedKey`` and
    ``decodedValue`` if they have a schema.
    """

    topic: str
    partition: int
    offset: int
    timestampMs: int
    timestampType: Literal["CreateTime", "LogAppendTime"]
    key: Union[str, MaybeNone]
    value: Union[str, MaybeNone]
    headers: list[Header]
    producerId: int
    producerEpoch: int
    isTransactional: bool


class ShareRecord(Record):
    """A record with its delivery state in a share group."""

    state: ShareState
    deliveryCount: int
    memberId: Union[str, MaybeNone]
    lockedUntilMs: Union[int, MaybeNone]


class Assignment(TypedDict):
    topic: str
    partitions: list[int]


class _OptionalMemberFields(TypedDict, total=False):
    tasks: dict[Literal["active", "standby", "warmup"], list[str]]


class Member(_OptionalMemberFields):
    memberId: str
    instanceId: Union[str, MaybeNone]
    clientId: str
    clientHost: str
    subscription: list[str]
    assignment: list[Assignment]


class Group(TypedDict):
    groupId: str
    state: GroupState
    type: Literal["classic", "consumer", "share", "streams", "unknown"]
    members: list[Member]


class PartitionLag(TypedDict):
    """A group's lag in one partition; None if the partition has no leader."""

    topic: str
    partition: int
    lag: Union[int, MaybeNone]


class CommittedOffset(PartitionLag):
    offset: int
    metadata: Union[str, MaybeNone]


class _OptionalOffsetsFields(TypedDict, total=False):
    usesLocalReplicas: bool


class GroupOffsets(_OptionalOffsetsFields):
    offsets: list[CommittedOffset]
    uncommitted: list[PartitionLag]
    lag: Union[int, MaybeNone]


class _OptionalReasonFields(TypedDict, total=False):
    topic: str
    partition: int


class JournalReason(_OptionalReasonFields):
    kind: str
    message: str


class _OptionalEntryFields(TypedDict, total=False):
    reasons: list[JournalReason]


class JournalEntry(_OptionalEntryFields):
    """A client request with its response. Both have the protocol's field names."""

    number: int
    broker: int
    api: str
    version: int
    correlationId: int
    clientId: Union[str, MaybeNone]
    connection: str
    listener: str
    atMs: int
    outcome: Union[Literal["answered", "unanswered", "disconnected"], MaybeNone]
    durationMs: Union[float, MaybeNone]
    errors: list[str]
    faults: list[int]
    requestBytes: int
    responseBytes: int
    request: dict[str, Any]
    response: Union[dict[str, Any], MaybeNone]
