import pytest


@pytest.fixture(scope="session")
def samsa_options():
    return {"project": "samsa.config.yaml"}
