import pytest

pytest_plugins = ["pytester"]


@pytest.fixture(scope="session")
def samsa_options():
    return {
        "clock": "virtual",
        "config": {"num.partitions": 2},
        "seed": {"topics": {"orders": {"records": [{"key": "a", "value": "seeded"}]}}},
    }
