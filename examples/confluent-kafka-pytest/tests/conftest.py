from concurrent.futures import ThreadPoolExecutor

import pytest
from samsa import Samsa

from shop import DEAD_LETTERS, ORDERS, PAYMENTS, RETRIES
from shop.order_desk import OrderDesk
from shop.payment_service import GROUP_ID, PaymentService


@pytest.fixture(scope="session")
def samsa_options():
    """Broker options. The broker is reset to the seed before each test."""
    topics = dict.fromkeys([ORDERS, RETRIES, DEAD_LETTERS, PAYMENTS], {})
    return {"clock": "virtual", "seed": {"topics": topics}}


class FakeGateway:
    """A fake payment provider that charges idempotently and fails on demand."""

    def __init__(self):
        self.charges = {}
        self.calls = 0
        self._failures = 0

    def fail_next(self, times: int) -> None:
        self._failures = times

    def charge(self, order: dict) -> str:
        self.calls += 1
        if self._failures > 0:
            self._failures -= 1
            raise ConnectionError("the gateway is busy")
        self.charges.setdefault(order["id"], order["amount"])
        return f"receipt-{order['id']}"


class Shop:
    """Runs the order desk and the payment service."""

    def __init__(self, samsa: Samsa, pool: ThreadPoolExecutor):
        self._samsa = samsa
        self._pool = pool
        self._services = []
        self.gateway = FakeGateway()
        self.desk = OrderDesk(samsa.client_config(**{"socket.timeout.ms": 2000}))

    def start_service(self):
        """Starts a service and returns a future that holds its exception if it fails."""
        config = self._samsa.client_config()
        service = PaymentService(config, self.gateway, "payment-0")
        self._services.append(service)
        ended = self._pool.submit(service.run)
        self._samsa.wait_for_assignment(GROUP_ID)
        return ended

    def stop(self) -> None:
        for service in self._services:
            service.stop()


@pytest.fixture
def shop(samsa):
    with ThreadPoolExecutor() as pool:
        shop = Shop(samsa, pool)
        shop.service_ended = shop.start_service()
        yield shop
        shop.stop()
