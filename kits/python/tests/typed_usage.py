"""Checked by mypy, which also reports each ignore comment that suppresses no error."""

import json
from typing import assert_type

from samsa.typed import Samsa, SamsaOptions


async def correct(options: SamsaOptions) -> None:
    with Samsa(**options) as samsa:
        json.loads(samsa.records("orders", from_=1)[0]["value"])
        assert_type((await samsa.aio.wait_for_group("billing", 1))["members"][0]["clientId"], str)
        samsa.wait_for_idle("billing", timeout_ms=1)
        samsa.fault("drop", api=["Produce"], client_id="shop")


def mistakes(samsa: Samsa) -> None:
    samsa.records("orders")[0]["valeu"]  # type: ignore[typeddict-item]
    samsa.records("orders")[0]["value"].decode()  # type: ignore[union-attr]
    samsa.wait_for_idle(timeout=1)  # type: ignore[call-arg]
    samsa.wait_for_processed("billing", timeout_ms="1s")  # type: ignore[arg-type]
    samsa.fault("dorp")  # type: ignore[arg-type]
