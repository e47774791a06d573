"""Correct code for 0.5.0, which must keep passing mypy."""

from typing import Any

from samsa import Samsa


async def results_are_dictionaries(samsa: Samsa, field: str) -> dict[str, Any]:
    found: list[dict[str, Any]] = samsa.records("orders")
    found += samsa.share_records("workers") + samsa.requests()
    found += await samsa.aio.wait_for_messages("orders")
    found += [samsa.offsets("billing"), samsa.wait_for_group("billing"), samsa.wait_for_request("Fetch")]
    record = samsa.wait_for_messages("orders")[0]
    record["own"] = record[field]
    del record["timestampMs"]
    return record


async def options_are_variables(samsa: Samsa, kind: str, state: str, options: dict[str, object]) -> None:
    samsa.fault(kind, **options).wait(timeoutMs=1)
    samsa.requests(**options)
    samsa.share_records("workers", state=state)
    samsa.wait_for_share_records("workers", 1, **options)
    samsa.wait_for_idle(**options)
    await samsa.aio.wait_for_group("billing", **options)
