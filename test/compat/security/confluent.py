"""Runs the cases of cases.ts from standard input and prints each result as JSON."""

import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, Producer


def config(case, errors):
    """Returns the librdkafka config. Errors are appended to `errors`."""
    tls, mechanism = case.get("tls"), case.get("mechanism")
    config = {
        "bootstrap.servers": case["bootstrap"],
        "security.protocol": ("sasl_" if mechanism else "") + ("ssl" if tls else "plaintext"),
        "error_cb": errors.append,
        "log_level": 0,
    }
    if tls:
        config["ssl.ca.location"] = tls["authority"]
        if "key" in tls:
            config["ssl.certificate.location"] = tls["certificate"]
            config["ssl.key.location"] = tls["key"]
    if mechanism == "OAUTHBEARER":
        config["oauth_cb"] = lambda _: (case["token"], time.time() + 3600)
    elif mechanism:
        config["sasl.username"] = case["username"]
        config["sasl.password"] = case["password"]
    return {**config, **({"sasl.mechanism": mechanism} if mechanism else {})}


def write(case, errors, timed_out):
    delivered = []
    producer = Producer(config(case, errors))
    producer.produce(case["topic"], "confluent-kafka", on_delivery=lambda error, _: delivered.append(error))
    while not (delivered or errors or timed_out()):
        producer.poll(0.1)
    error = (delivered or errors or ["nothing"])[0]
    producer.purge()
    return "written" if error is None else error


def read(case, errors, timed_out):
    consumer = Consumer({**config(case, errors), "group.id": case["group"], "auto.offset.reset": "earliest"})
    consumer.subscribe([case["topic"]])
    message = None
    while not (message or errors or timed_out()):
        message = consumer.poll(0.1)
    consumer.close()
    return errors[0] if errors else message and message.error() or ("read" if message else "nothing")


def run_case(case):
    deadline = time.monotonic() + case["timeoutMs"] / 1000
    what = (read if "group" in case else write)(case, [], lambda: time.monotonic() > deadline)
    return what if isinstance(what, str) else f"{what.name()}: {what.str()}"


cases = json.load(sys.stdin)
with ThreadPoolExecutor(len(cases)) as executor:
    print(json.dumps(dict(zip([case["name"] for case in cases], executor.map(run_case, cases)))))
