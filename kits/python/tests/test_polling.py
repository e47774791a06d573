import asyncio
from threading import Event

import pytest

from samsa import SamsaError
from samsa._control import ControlClient

RESULTS = [None, "a", ["b", "c"], {"orders-0": ["d"]}]


def test_a_timeout_names_poll(samsa):
    with pytest.raises(SamsaError, match="pass poll="):
        samsa.wait_for_assignment("billing", timeout_ms=0)
    with pytest.raises(SamsaError, match="waited 50 ms .* does not exist$"):
        samsa.wait_for_assignment("billing", poll=lambda: None, timeout_ms=50)


def test_an_error_of_poll_ends_the_wait(samsa):
    with pytest.raises(ZeroDivisionError):
        samsa.wait_for_assignment("billing", poll=lambda: 1 / 0, timeout_ms=50)


def test_the_wait_returns_the_polled_records(samsa, monkeypatch):
    results = iter(RESULTS)
    is_assigned = Event()

    def poll():
        result = next(results, None)
        if result is RESULTS[-1]:
            is_assigned.set()
        return result

    with monkeypatch.context() as patch:
        patch.setattr(ControlClient, "_request", lambda *_, **__: is_assigned.wait() and {"state": "Stable"})
        group = samsa.wait_for_assignment("billing", poll=poll)
    assert group == {"state": "Stable", "polled": ["a", "b", "c", "d"]}


def test_a_coroutine_polls_until_the_timeout(samsa):
    polls = []

    async def poll():
        polls.append(None)

    with pytest.raises(SamsaError, match="waited 200 ms"):
        asyncio.run(samsa.aio.wait_for_assignment("billing", poll=poll, timeout_ms=200))
    assert len(polls) > 1
