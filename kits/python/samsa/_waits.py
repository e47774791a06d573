"""The waits. They time out after ``timeout_ms`` (default: 10 seconds)."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any
lazy import asyncio
lazy from concurrent.futures import ThreadPoolExecutor, wait

from ._control import ControlClient, given
from ._errors import SamsaError, issue_warnings

__tracebackhide__ = True

# The pause between two polls, which may return immediately.
POLL_PAUSE_SECONDS = 0.005
POLL_ADVICE = "If the test polls this consumer itself, pass poll=lambda: consumer.poll(0.1)"


class Waits(ControlClient):
    def wait_for_messages(self, topic: str, count: int = 1, **options: Any) -> list[dict[str, Any]]:
        """Waits until a topic has at least ``count`` records, and returns them."""
        spec = {"topic": topic, "count": count, "decode": True, **options}
        return list(self._wait("messages", spec)["records"])

    def wait_for_assignment(
        self, group_id: str, *, poll: Callable[[], object] | None = None, **options: Any
    ) -> dict[str, Any]:
        """Waits until a group's members fetch from all partitions of their topics, and returns the group.

        :param poll: polls the test's own consumer during the wait, such as ``lambda: consumer.poll(0.1)``.
            The records that it returns are in the result's ``"polled"``.
        """
        spec = {"group_id": group_id, **options}
        if poll is None:
            try:
                return dict(self._wait("assignment", spec))
            except SamsaError as error:
                if error.code != "WAIT_TIMEOUT":
                    raise
                raise SamsaError(f"{error}\n{POLL_ADVICE}", error.code) from None
        # The wait gets its own thread, because not every consumer is thread-safe.
        executor = ThreadPoolExecutor(1)
        waiting = executor.submit(self._request, "POST", "/wait/assignment", body=spec)
        executor.shutdown(wait=False)
        polled = records_of(poll())
        while not wait([waiting], POLL_PAUSE_SECONDS).done:
            polled += records_of(poll())
        return {**waiting.result(), "polled": polled}

    def wait_for_processed(self, group_id: str, topic: str | None = None, **options: Any) -> None:
        """Waits until a group has committed all records, optionally of one topic only.

        Fails if the group has skipped records of this test, unless ``allow_skipped`` is true.
        """
        self._wait("processed", {"group_id": group_id, **given(topic=topic), **options})

    def wait_for_idle(self, *group_ids: str, **options: Any) -> None:
        """Waits until the groups have processed all records, and no transaction is open.

        :param group_ids: the groups, which must be running (default: all groups with members).
            With ``groups=[]``, no group has to be running.
        """
        self._wait("idle", idle_spec(group_ids, options))

    def wait_for_commit(self, group_id: str, topic: str, offset: int, **options: Any) -> dict[str, Any]:
        """Waits until the group has committed this offset, or a later one, in ``partition`` (default: any)."""
        spec = {"group_id": group_id, "topic": topic, "offset": offset, **options}
        return dict(self._wait("commit", spec))

    def wait_for_group(self, group_id: str, members: Any = None, **options: Any) -> dict[str, Any]:
        """Waits until a group has the given number of ``members`` and ``state``, and returns it."""
        spec = {"group_id": group_id, **given(members=members), **options}
        return dict(self._wait("group", spec))

    def wait_for_share_records(
        self, group_id: str, count: int = 1, state: Any = None, **options: Any
    ) -> list[dict[str, Any]]:
        """Waits until ``count`` records have the given ``state`` or ``delivery_count``, and returns them."""
        spec = {"group_id": group_id, "count": count, "decode": True, **given(state=state), **options}
        return list(self._wait("share-records", spec)["records"])

    def wait_for_request(self, api: str, **options: Any) -> dict[str, Any]:
        """Waits for a completed request of an API, and returns it."""
        return dict(self._wait("request", {"api": api, **options}))

    def _wait(self, what: str, spec: Mapping[str, Any]) -> Any:
        try:
            result = self._request("POST", f"/wait/{what}", body=spec)
        except SamsaError as error:
            if error.code != "WAIT_TIMEOUT" or not _is_in_event_loop():
                raise
            advice = f"Use await samsa.aio.wait_for_{what.replace('-', '_')}(...)"
            message = f"{error}. This call blocked the running asyncio event loop and its clients. {advice}"
            raise SamsaError(message, error.code) from None
        issue_warnings(result)
        return result


def records_of(polled: object) -> list[Any]:
    """Returns the records of one poll: none, one, a list, or lists by partition."""
    if isinstance(polled, Mapping):
        return [record for records in polled.values() for record in records]
    if isinstance(polled, list):
        return [*polled]
    return [] if polled is None else [polled]


def idle_spec(group_ids: Sequence[str], options: Mapping[str, Any]) -> Mapping[str, Any]:
    if not group_ids:
        return options
    return {**options, "groups": [*group_ids, *options.get("groups", [])]}


def _is_in_event_loop() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
