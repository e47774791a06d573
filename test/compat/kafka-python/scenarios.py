"""Runs all scenarios and prints one JSON result each: python scenarios.py BOOTSTRAP TOPIC."""

import json
import sys
import traceback
from concurrent.futures import ThreadPoolExecutor

from kafka import (
    IsolationLevel,
    KafkaAdminClient,
    KafkaConsumer,
    KafkaProducer,
    OffsetAndMetadata,
    OffsetSpec,
    TopicPartition,
)
from kafka.admin import (
    ACLFilter,
    ACLOperation,
    ACLPermissionType,
    ConfigResource,
    ConfigResourceType,
    ResourcePattern,
    ResourceType,
)
from kafka.errors import KafkaError

THEN_MS = 1_700_000_000_000
TIMEOUT_MS = 30_000
TIMEOUT_S = TIMEOUT_MS / 1000
# Longer than a join takes: kafka-python stops heartbeating if a poll times out during a join.
POLL_MS = 3000
CODECS = [None, "gzip", "snappy", "lz4", "zstd"]

bootstrap, prefix = sys.argv[1:]
admin = KafkaAdminClient(bootstrap_servers=bootstrap)


def error_of(action):
    """Returns the error name, or None on success."""
    try:
        action()
    except KafkaError as error:
        return type(error).__name__
    return None


def create(topic, partitions=1):
    admin.create_topics({topic: {"num_partitions": partitions}}, wait_for_metadata=True)
    return [TopicPartition(topic, partition) for partition in range(partitions)]


def producer(**more):
    return KafkaProducer(bootstrap_servers=bootstrap, **more)


def consumer(*topics, **more):
    return KafkaConsumer(
        *topics,
        bootstrap_servers=bootstrap,
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        **more,
    )


def poll(reader, count):
    """Polls for `count` records. Returns fewer on timeout."""
    found = []
    while len(found) < count:
        polled = reader.poll(timeout_ms=TIMEOUT_MS)
        if not polled:
            break
        found += [record for records in polled.values() for record in records]
    return found


def read(partitions, count, **more):
    """The values from the beginning on."""
    with consumer(**more) as reader:
        reader.assign(partitions)
        return [record.value.decode() for record in poll(reader, count)]


def codecs(topic):
    """Records of every codec, as they were written."""
    partitions = create(topic)
    headers = [("trace", b"x"), ("trace", b"")]
    written = []
    for codec in CODECS:
        with producer(compression_type=codec, linger_ms=50) as writer:
            for number in range(100):
                value = f"{codec} {number} " * 20
                key = str(number).encode()
                writer.send(topic, value.encode(), key, headers, 0, THEN_MS + number)
                written.append((key, value.encode(), headers, THEN_MS + number))
    with consumer() as reader:
        reader.assign(partitions)
        records = poll(reader, len(written))
    return {
        "same": [(r.key, r.value, r.headers, r.timestamp) for r in records] == written,
        "offsets": [records[0].offset, records[-1].offset],
    }


def acknowledgements(topic):
    """Returns the offset reported for each acks setting."""
    create(topic)
    offsets = []
    for settings in [{"acks": 0}, {"acks": 1, "enable_idempotence": False}, {"acks": "all"}]:
        with producer(**settings) as writer:
            offsets.append(writer.send(topic, b"x").get(TIMEOUT_S).offset)
    return offsets


def group_of_two(topic):
    """Two members share a topic. When one leaves, the other resumes from the committed offsets."""
    partitions = create(topic, 4)
    group = f"{topic}-group"
    with producer() as writer:
        for partition in partitions:
            for number in range(10):
                writer.send(topic, str(number).encode(), partition=partition.partition)
    members = [
        consumer(topic, group_id=group, client_id=f"member-{at}", heartbeat_interval_ms=200)
        for at in range(2)
    ]
    records = {}

    def read_until_shared(member):
        while [len(each.assignment()) for each in members] != [2, 2] or len(records) < 40:
            for batch in member.poll(timeout_ms=POLL_MS).values():
                records.update({(each.partition, each.offset): each.value for each in batch})

    # Use threads, because each join blocks until the other member joins.
    with ThreadPoolExecutor() as threads:
        list(threads.map(read_until_shared, members))
    for member in members:
        member.commit({each: OffsetAndMetadata(5, "note", -1) for each in member.assignment()})
    described = admin.describe_groups([group])[group]
    members[0].close()
    left = members[1]
    # A rebalance takes it back to what was committed.
    while len(left.assignment()) != 4:
        left.poll(timeout_ms=POLL_MS, max_records=1)
    positions = [left.committed(partition) for partition in partitions]
    left.close()
    return {
        "read": len(records),
        "members": len(described["members"]),
        "state": described["group_state"],
        "committed": positions,
        "offsets": [each.offset for each in admin.list_group_offsets({group: None})[group].values()],
        "deleted": str(admin.delete_groups([group])[group]),
    }


def offsets(topic):
    """Looking up offsets, and reading from there."""
    (partition,) = create(topic)
    with producer() as writer:
        for number in range(10):
            writer.send(topic, str(number).encode(), timestamp_ms=THEN_MS + number * 1000)
    with consumer() as reader:
        reader.assign([partition])
        at_time = reader.offsets_for_times({partition: THEN_MS + 3500})[partition]
        too_late = reader.offsets_for_times({partition: THEN_MS + 60_000})[partition]
        reader.seek(partition, 7)
        sought = poll(reader, 3)[0].value.decode()
        reader.seek_to_beginning(partition)
        first = reader.position(partition)
        reader.seek_to_end(partition)
        return {
            "range": [
                reader.beginning_offsets([partition])[partition],
                reader.end_offsets([partition])[partition],
            ],
            "at_time": [at_time.offset, at_time.timestamp - THEN_MS],
            "too_late": too_late,
            "sought": sought,
            "positions": [first, reader.position(partition)],
            "latest_time": admin.list_partition_offsets({partition: OffsetSpec.MAX_TIMESTAMP})[
                partition
            ].offset,
        }


def transactions(topic):
    """Only committed records and offsets are visible at read_committed."""
    (partition,) = create(topic)
    group = f"{topic}-group"
    first = producer(transactional_id=topic)
    first.init_transactions()
    first.begin_transaction()
    first.send(topic, b"aborted").get(TIMEOUT_S)
    first.abort_transaction()
    first.begin_transaction()
    first.send(topic, b"committed")
    first.send_offsets_to_transaction({partition: OffsetAndMetadata(2, "", -1)}, group)
    first.commit_transaction()
    first.begin_transaction()
    first.send(topic, b"fenced").get(TIMEOUT_S)
    second = producer(transactional_id=topic)
    second.init_transactions()
    fenced = error_of(first.commit_transaction)
    second.begin_transaction()
    second.send(topic, b"from the new producer")
    second.commit_transaction()
    first.close(timeout=0)
    second.close()
    committed = admin.list_group_offsets({group: [partition]})[group][partition]
    return {
        "fenced": fenced,
        "offset": committed.offset,
        "committed": read([partition], 2, isolation_level=IsolationLevel.READ_COMMITTED),
        "all": read([partition], 4),
        "state": admin.describe_transactions([topic])[topic].state,
    }


def administration(topic):
    """Manages topics and configs, including invalid requests."""
    partitions = create(topic, 2)
    resource = lambda configs: ConfigResource(ConfigResourceType.TOPIC, topic, configs)  # noqa: E731
    admin.alter_configs([resource({"retention.ms": "12345"})])
    configs = admin.describe_configs([resource({"retention.ms": None})])
    grown = error_of(lambda: admin.create_partitions({topic: 3}))
    with producer() as writer:
        for _ in range(5):
            writer.send(topic, b"x", partition=0)
    deleted = admin.delete_records({partitions[0]: 2})
    everything = ResourcePattern(ResourceType.TOPIC, topic)
    acls = ACLFilter("User:a", "*", ACLOperation.READ, ACLPermissionType.ALLOW, everything)
    return {
        "again": error_of(lambda: admin.create_topics({topic: {"num_partitions": 1}})),
        "illegal": error_of(lambda: admin.create_topics({"a/b": {"num_partitions": 1}})),
        "retention": configs["topic"][topic]["retention.ms"]["value"],
        "grown": grown,
        "shrunk": error_of(lambda: admin.create_partitions({topic: 1})),
        "partitions": len(admin.describe_topics([topic])[0]["partitions"]),
        "low": deleted[partitions[0]]["low_watermark"],
        "acls": error_of(lambda: admin.describe_acls(acls)),
        "brokers": len(admin.describe_cluster()["brokers"]),
        "listed": topic in admin.list_topics(),
        "gone": error_of(lambda: admin.delete_topics([topic])),
        "gone_again": error_of(lambda: admin.delete_topics([topic])),
    }


SCENARIOS = [
    codecs,
    acknowledgements,
    group_of_two,
    offsets,
    transactions,
    administration,
]
for scenario in SCENARIOS:
    try:
        seen = scenario(f"{prefix}-{scenario.__name__}")
    except Exception:
        seen = traceback.format_exc()
    print(json.dumps({"name": scenario.__name__, "seen": seen}), flush=True)
admin.close()
