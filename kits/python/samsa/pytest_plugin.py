"""The ``samsa`` fixture. pytest loads this plugin automatically."""

from http.client import HTTPException
from typing import Any, Dict, Generator, Iterator

import pytest

from . import Samsa, SamsaError


@pytest.fixture(scope="session")
def samsa_options() -> Dict[str, Any]:
    """Arguments of :class:`samsa.Samsa`. Override it in ``conftest.py``."""
    return {}


@pytest.fixture(scope="session")
def samsa_session(samsa_options: Dict[str, Any]) -> Iterator[Samsa]:
    """The session's broker, started by the first test that uses it."""
    with Samsa(**samsa_options) as broker:
        yield broker


@pytest.fixture
def samsa(samsa_session: Samsa) -> Iterator[Samsa]:
    """A Kafka broker that has been reset to its seed. The test's own seeds, faults and time end with it."""
    with samsa_session.test_scope():
        yield samsa_session


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: Any) -> Generator[None, Any, None]:
    """Adds the report of each broker fixture to a failure, before the fixtures close their clients."""
    result = (yield).get_result()
    if not result.failed or result.when == "teardown":
        return
    fixtures = getattr(item, "funcargs", None) or {}
    for broker in dict.fromkeys(value for value in fixtures.values() if isinstance(value, Samsa)):
        try:
            text = broker.report()
        except (SamsaError, OSError, HTTPException) as error:
            text = f"Unavailable: {error}"
        result.sections.append(("samsa report", text))
