"""The waits as coroutines."""

from collections.abc import Awaitable, Callable, Mapping
from typing import Any
lazy import asyncio

from ._control import ControlClient, given
from ._errors import issue_warnings
from ._faults import Fault
from ._waits import POLL_PAUSE_SECONDS, idle_spec, records_of

__tracebackhide__ = True


class AsyncWaits:
    """The waits of :class:`Samsa` for asyncio, with the same arguments and results. They can be cancelled."""

    def __init__(self, samsa: ControlClient):
        self._samsa = samsa

    async def wait_for_messages(self, topic: str, count: int = 1, **options: Any) -> list[dict[str, Any]]:
        spec = {"topic": topic, "count": count, "decode": True, **options}
        return list((await self._wait("messages", spec))["records"])

    async def wait_for_assignment(
        self, group_id: str, *, poll: Callable[[], Awaitable[object]] | None = None, **options: Any
    ) -> dict[str, Any]:
        spec = {"group_id": group_id, **options}
        if poll is None:
            return dict(await self._wait("assignment", spec))
        waiting = asyncio.create_task(self._wait("assignment", spec))
        polled = []
        try:
            while not waiting.done():
                polled += records_of(await poll())
                await asyncio.wait([waiting], timeout=POLL_PAUSE_SECONDS)
        finally:
            waiting.cancel()
        return {**waiting.result(), "polled": polled}

    async def wait_for_processed(self, group_id: str, topic: str | None = None, **options: Any) -> None:
        await self._wait("processed", {"group_id": group_id, **given(topic=topic), **options})

    async def wait_for_idle(self, *group_ids: str, **options: Any) -> None:
        await self._wait("idle", idle_spec(group_ids, options))

    async def wait_for_commit(self, group_id: str, topic: str, offset: int, **options: Any) -> dict[str, Any]:
        spec = {"group_id": group_id, "topic": topic, "offset": offset, **options}
        return dict(await self._wait("commit", spec))

    async def wait_for_group(self, group_id: str, members: Any = None, **options: Any) -> dict[str, Any]:
        spec = {"group_id": group_id, **given(members=members), **options}
        return dict(await self._wait("group", spec))

    async def wait_for_share_records(
        self, group_id: str, count: int = 1, state: Any = None, **options: Any
    ) -> list[dict[str, Any]]:
        spec = {"group_id": group_id, "count": count, "decode": True, **given(state=state), **options}
        return list((await self._wait("share-records", spec))["records"])

    async def wait_for_request(self, api: str, **options: Any) -> dict[str, Any]:
        return dict(await self._wait("request", {"api": api, **options}))

    async def wait_for_fault(self, fault: Fault, hits: int = 1, **options: Any) -> None:
        """Like :meth:`Fault.wait`."""
        await self._wait("fault", {"id": fault._id, "hits": hits, **options})

    async def _wait(self, what: str, spec: Mapping[str, Any]) -> Any:
        result = await self._samsa._post_async(f"/wait/{what}", spec)
        issue_warnings(result)
        return result
