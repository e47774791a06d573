"""A consumer that commits automatically."""
import asyncio
import logging
import sys

from aiokafka import AIOKafkaConsumer

logging.getLogger("aiokafka").setLevel(logging.CRITICAL)


async def consume(stopped):
    consumer = AIOKafkaConsumer(
        "orders",
        bootstrap_servers=sys.argv[1],
        group_id="aiokafka",
        auto_offset_reset="earliest",
        isolation_level="read_committed",
        auto_commit_interval_ms=1000,
        heartbeat_interval_ms=500,
    )
    async with consumer:
        while not stopped.is_set():
            await consumer.getmany(timeout_ms=200)


async def main():
    instances = []
    async with asyncio.TaskGroup() as tasks:
        while command := await asyncio.to_thread(sys.stdin.readline):
            if command.strip() == "start":
                instances.append(asyncio.Event())
                tasks.create_task(consume(instances[-1]))
            else:
                instances.pop(0).set()


asyncio.run(main())
