"""The ``samsa`` fixtures. pytest loads this plugin automatically."""

from collections.abc import Generator, Iterator
from http.client import HTTPException
from typing import Any

import pytest

from . import Samsa, SamsaError


@pytest.fixture(scope="session")
def samsa_options() -> dict[str, Any]:
    """Arguments of :class:`samsa.Samsa`. Override it in ``conftest.py``."""
    return {}


@pytest.fixture(scope="session")
def samsa_session(samsa_options: dict[str, Any]) -> Iterator[Samsa]:
    """The session's broker, started by the first test that uses it. A test with other options replaces it."""
    with Samsa(**samsa_options) as broker:
        yield broker


@pytest.fixture
def samsa_isolated(samsa_session: Samsa) -> Iterator[Samsa]:
    """A new Kafka broker for this test, with the options and the seed of the session's broker."""
    with samsa_session.isolated() as broker:
        yield broker


@pytest.fixture
def samsa_reset_mode() -> str:
    """The reset of the ``samsa`` fixture: ``"all"``, ``"keep-topics"`` or ``"none"``. Override it to choose."""
    return "all"


@pytest.fixture
def samsa(samsa_session: Samsa, samsa_reset_mode: str) -> Iterator[Samsa]:
    """A Kafka broker that has been reset to its seed. The test's own seeds, faults and time end with it."""
    with samsa_session.test_scope(samsa_reset_mode):
        yield samsa_session


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef: Any) -> Generator[None, Any]:
    """Makes pytest recreate ``samsa_session``, and the fixtures that use it, if a test has other options.

    By default, pytest reuses a session fixture even if another directory overrides one of its arguments.
    """

    def cache_key(request: pytest.FixtureRequest) -> Any:
        options, cached = request.getfixturevalue("samsa_options"), fixturedef.cached_result
        # pytest 7 compares keys by identity.
        return cached[1] if cached and cached[1] == options else options

    if fixturedef.argname == "samsa_session" and fixturedef.func.__module__ == __name__:
        fixturedef.cache_key = cache_key
    yield


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: Any) -> Generator[None, Any]:
    """Adds the report of each broker fixture to a failure, before the fixtures close their clients."""
    result = (yield).get_result()
    if not result.failed or result.when == "teardown":
        return
    fixtures = getattr(item, "funcargs", None) or {}
    brokers = dict.fromkeys(value for value in fixtures.values() if isinstance(value, Samsa))
    for host in [broker._host for broker in brokers]:
        # The test depends on it only for its process.
        if host is not None and host is not fixtures.get("samsa"):
            brokers.pop(host, None)
    for broker in brokers:
        try:
            text = broker.report()
        except (SamsaError, OSError, HTTPException) as error:
            text = f"Unavailable: {error}"
        result.sections.append(("samsa report", text))
