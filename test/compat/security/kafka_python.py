"""Runs the cases of cases.ts from standard input and prints each result as JSON."""

import json
import logging
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from kafka import KafkaConsumer, KafkaProducer
from kafka.errors import KafkaError
from kafka.net.sasl.oauth import AbstractTokenProvider


class ConnectionFailureLog(logging.Handler):
    """Detects failed connections by thread name: clients only log them and retry.
    The reason is unreliable, because the response is often lost when the broker disconnects.
    """

    def __init__(self):
        super().__init__(logging.WARNING)
        self.clients = set()

    def emit(self, record):
        self.clients.add(record.threadName)


class FixedTokenProvider(AbstractTokenProvider):
    def __init__(self, token):
        super().__init__()
        self.value = token

    def token(self):
        return self.value


def config(case):
    tls, mechanism = case.get("tls"), case.get("mechanism")
    config = {
        "bootstrap_servers": case["bootstrap"],
        "security_protocol": ("SASL_" if mechanism else "") + ("SSL" if tls else "PLAINTEXT"),
        "bootstrap_timeout_ms": case["timeoutMs"],
    }
    if tls:
        config["ssl_cafile"] = tls["authority"]
        config["ssl_certfile"] = tls.get("certificate")
        config["ssl_keyfile"] = tls.get("key")
    if mechanism == "OAUTHBEARER":
        config["sasl_oauth_token_provider"] = FixedTokenProvider(case["token"])
    elif mechanism:
        config["sasl_plain_username"] = case["username"]
        config["sasl_plain_password"] = case["password"]
    return {**config, **({"sasl_mechanism": mechanism} if mechanism else {})}


def write(case):
    producer = KafkaProducer(**config(case), max_block_ms=case["timeoutMs"])
    try:
        producer.send(case["topic"], b"kafka-python").get(case["timeoutMs"] / 1000)
        return "written"
    finally:
        producer.close(timeout=0)


def read(case):
    overrides = {"group_id": case["group"], "auto_offset_reset": "earliest"}
    consumer = KafkaConsumer(case["topic"], **config(case), **overrides)
    try:
        return "read" if consumer.poll(case["timeoutMs"]) else "nothing"
    finally:
        consumer.close()


def run_case(case):
    threading.current_thread().name = case["name"]
    try:
        return read(case) if "group" in case else write(case)
    except KafkaError as error:
        return f"{type(error).__name__}: {error}"


refused = ConnectionFailureLog()
logging.getLogger("kafka.net.manager").addHandler(refused)
cases = json.load(sys.stdin)
executor = ThreadPoolExecutor(len(cases))
results = {case["name"]: executor.submit(run_case, case) for case in cases}
for name, future in results.items():
    while not (future.done() or name in refused.clients):
        time.sleep(0.05)
    results[name] = "refused" if name in refused.clients else future.result()
print(json.dumps(results), flush=True)
# Exit immediately, because some clients are still retrying.
os._exit(0)
