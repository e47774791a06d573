"""Writes records, and reads records, offsets and the journal."""

from collections.abc import Mapping
from typing import Any

from ._control import ControlClient, given, path_segment
from ._errors import SamsaError
from ._names import json_names

__tracebackhide__ = True

# The most records per partition that the control API returns in one response.
PAGE_RECORDS = 10_000
ALL_RECORDS = 2**31 - 1


class RecordOperations(ControlClient):
    def produce(self, topic: str, *values: str | bytes | Mapping[str, Any], **schemas: Any) -> None:
        """Produces strings, bytes, or records such as ``{"key": "a", "value": b"b", "partition": 0}``.

        ``key_schema`` and ``value_schema`` name the subjects to serialize with (default: those of the topic's seed).
        """
        records = [value if isinstance(value, Mapping) else {"value": value} for value in values]
        self._request("POST", f"/topics/{path_segment(topic)}/records", body={**schemas, "records": records})

    def records(self, topic: str, **options: Any) -> list[dict[str, Any]]:
        """Returns all records visible to consumers, or at most ``max`` per partition."""
        path = f"/topics/{path_segment(topic)}/records"
        records: list[dict[str, Any]] = []
        pending = [({"decode": True, **json_names(options)}, options.get("max", ALL_RECORDS))]
        while pending:
            query, left = pending.pop()
            page = self._request("GET", path, query={**query, "max": min(left, PAGE_RECORDS)})
            records += page["records"]
            if left > PAGE_RECORDS:
                pending += [({**query, **position}, left - PAGE_RECORDS) for position in page.get("next", [])]
        return sorted(records, key=lambda record: record["partition"])

    def offsets(self, group_id: str) -> dict[str, Any]:
        """Returns a group's committed ``offsets`` and its ``lag``."""
        return dict(self.call("GET", f"/groups/{path_segment(group_id)}/offsets"))

    def lag(self, group_id: str) -> int:
        """Returns the total consumer lag of a group, in records."""
        lag = self.offsets(group_id)["lag"]
        if lag is None:
            raise SamsaError(f"The lag of group {group_id} is unknown: a partition has no leader")
        return int(lag)

    def share_records(self, group_id: str, *, state: Any = None, **options: Any) -> list[dict[str, Any]]:
        """Returns a share group's records with their ``state`` and ``deliveryCount``."""
        query = {"decode": True, "max": ALL_RECORDS, **given(state=state), **options}
        found = self._request("GET", f"/share-groups/{path_segment(group_id)}/records", query=query)
        return list(found["records"])

    def requests(self, api: Any = None, **match: Any) -> list[dict[str, Any]]:
        """Returns the journal's requests and responses."""
        return list(self._request("GET", "/journal", query={"all": True, **given(api=api), **match})["entries"])
