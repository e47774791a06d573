import pytest

from shop import ORDER, ORDERS
from shop.orders import OrderDesk, OrderReader


@pytest.fixture(scope="session")
def samsa_options():
    """The subject already exists, as it would in production."""
    subject = {"compatibility": "BACKWARD", "versions": [{"schema": ORDER}]}
    seed = {"topics": {ORDERS: {}}, "schemas": {f"{ORDERS}-value": subject}}
    return {"schema_registry": True, "seed": seed}


@pytest.fixture
def open_desk(samsa):
    return lambda **more: OrderDesk(samsa.client_config(), samsa.schema_registry_url, **more)


@pytest.fixture
def orders(samsa):
    """An iterator over the orders that the reader receives."""
    reader = OrderReader(samsa.client_config(), samsa.schema_registry_url)
    yield reader.orders()
    reader.close()
