"""The kit's classes with exact types for their options and results. At run time, they are those of ``samsa``.

The types are opt-in, because they reject some correct code, such as a record that is passed as ``dict[str, Any]``.
"""

# mypy: disable-error-code="override"

from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, Unpack

import samsa

from ._options import (
    AssignmentOptions,
    CommitOptions,
    FaultKind,
    FaultOptions,
    GroupOptions,
    IdleOptions,
    JournalOptions,
    MemberFilter,
    MessagesOptions,
    ProcessedOptions,
    RecordFilter,
    RecordQuery,
    RequestOptions,
    SamsaOptions,
    SchemaOptions,
    ShareQuery,
    ShareWaitOptions,
    WaitOptions,
)
from ._results import (
    AssignedGroup,
    CommittedOffset,
    Group,
    GroupOffsets,
    GroupState,
    Header,
    JournalEntry,
    Member,
    Record,
    ShareRecord,
    ShareState,
)

__all__ = [
    "AssignedGroup",
    "AsyncWaits",
    "CommittedOffset",
    "Fault",
    "FaultKind",
    "FaultOptions",
    "Group",
    "GroupOffsets",
    "GroupState",
    "Header",
    "JournalEntry",
    "Member",
    "Record",
    "Samsa",
    "SamsaOptions",
    "ShareRecord",
    "ShareState",
]

if TYPE_CHECKING:

    class Samsa(samsa.Samsa):
        def produce(
            self, topic: str, *values: str | bytes | Mapping[str, Any], **schemas: Unpack[SchemaOptions]
        ) -> None: ...
        def records(self, topic: str, **options: Unpack[RecordQuery]) -> list[Record]: ...
        def offsets(self, group_id: str) -> GroupOffsets: ...
        def share_records(
            self, group_id: str, *, state: ShareState | None = None, **options: Unpack[ShareQuery]
        ) -> list[ShareRecord]: ...
        def requests(self, api: str | None = None, **match: Unpack[JournalOptions]) -> list[JournalEntry]: ...
        def fault(self, kind: FaultKind, **spec: Unpack[FaultOptions]) -> Fault: ...
        def evict(self, group_id: str, **members: Unpack[MemberFilter]) -> int: ...
        def redeliver(self, group_id: str, **records: Unpack[RecordFilter]) -> int: ...
        def expire_locks(self, group_id: str, **records: Unpack[RecordFilter]) -> int: ...
        @property
        def aio(self) -> AsyncWaits: ...
        def wait_for_messages(self, topic: str, count: int = 1, **options: Unpack[MessagesOptions]) -> list[Record]: ...
        def wait_for_assignment(
            self, group_id: str, *, poll: Callable[[], object] | None = None, **options: Unpack[AssignmentOptions]
        ) -> AssignedGroup: ...
        def wait_for_processed(
            self, group_id: str, topic: str | None = None, **options: Unpack[ProcessedOptions]
        ) -> None: ...
        def wait_for_idle(self, *group_ids: str, **options: Unpack[IdleOptions]) -> None: ...
        def wait_for_commit(
            self, group_id: str, topic: str, offset: int, **options: Unpack[CommitOptions]
        ) -> CommittedOffset: ...
        def wait_for_group(
            self, group_id: str, members: int | None = None, **options: Unpack[GroupOptions]
        ) -> Group: ...
        def wait_for_share_records(
            self, group_id: str, count: int = 1, state: ShareState | None = None, **options: Unpack[ShareWaitOptions]
        ) -> list[ShareRecord]: ...
        def wait_for_request(self, api: str, **options: Unpack[RequestOptions]) -> JournalEntry: ...
        def isolated(self) -> Samsa: ...
        def __enter__(self) -> Samsa: ...
        @contextmanager
        def test_scope(self, reset: str = "all", name: str | None = None) -> Iterator[Samsa]: ...

    class AsyncWaits(samsa.AsyncWaits):
        async def wait_for_messages(
            self, topic: str, count: int = 1, **options: Unpack[MessagesOptions]
        ) -> list[Record]: ...
        async def wait_for_assignment(
            self,
            group_id: str,
            *,
            poll: Callable[[], Awaitable[object]] | None = None,
            **options: Unpack[AssignmentOptions],
        ) -> AssignedGroup: ...
        async def wait_for_processed(
            self, group_id: str, topic: str | None = None, **options: Unpack[ProcessedOptions]
        ) -> None: ...
        async def wait_for_idle(self, *group_ids: str, **options: Unpack[IdleOptions]) -> None: ...
        async def wait_for_commit(
            self, group_id: str, topic: str, offset: int, **options: Unpack[CommitOptions]
        ) -> CommittedOffset: ...
        async def wait_for_group(
            self, group_id: str, members: int | None = None, **options: Unpack[GroupOptions]
        ) -> Group: ...
        async def wait_for_share_records(
            self, group_id: str, count: int = 1, state: ShareState | None = None, **options: Unpack[ShareWaitOptions]
        ) -> list[ShareRecord]: ...
        async def wait_for_request(self, api: str, **options: Unpack[RequestOptions]) -> JournalEntry: ...
        async def wait_for_fault(self, fault: samsa.Fault, hits: int = 1, **options: Unpack[WaitOptions]) -> None: ...

    class Fault(samsa.Fault):
        def wait(self, hits: int = 1, **options: Unpack[WaitOptions]) -> None: ...
        def __enter__(self) -> Fault: ...


else:
    from samsa import AsyncWaits, Fault, Samsa
