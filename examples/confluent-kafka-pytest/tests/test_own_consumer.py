"""A test that polls its own consumer lets the wait poll it too."""

from confluent_kafka import Consumer


def test_a_consumer_at_the_end_receives_the_next_record(samsa_isolated):
    samsa = samsa_isolated
    samsa.produce("audit", "old")
    with Consumer(samsa.client_config(**{"group.id": "auditor"})) as consumer:
        consumer.subscribe(["audit"])
        samsa.wait_for_assignment("auditor", poll=lambda: consumer.poll(0.1))
        samsa.produce("audit", "new")
        assert consumer.poll(10).value() == b"new"
