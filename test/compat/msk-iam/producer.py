"""Usage: producer.py MECHANISM BOOTSTRAP TOPIC [CA_FILE]. Produces until it fails or is killed."""

import os
import sys
import time

from aws_msk_iam_sasl_signer import MSKAuthTokenProvider
from confluent_kafka import KafkaError, Producer

mechanism, bootstrap, topic, *ca_file = sys.argv[1:]


def token(_):
    value, expiry_ms = MSKAuthTokenProvider.generate_auth_token(os.environ["AWS_REGION"])
    return value, expiry_ms / 1000


def on_error(error):
    if error.code() == KafkaError._AUTHENTICATION:
        print(error, file=sys.stderr, flush=True)
        os._exit(1)


config = {
    "bootstrap.servers": bootstrap,
    "client.id": topic,
    "security.protocol": "SASL_SSL" if ca_file else "SASL_PLAINTEXT",
    "sasl.mechanism": mechanism,
    "oauth_cb": token,
    "error_cb": on_error,
}
if ca_file:
    config["ssl.ca.location"] = ca_file[0]
producer = Producer(config)
while True:
    producer.produce(topic, b"a")
    producer.poll(0)
    time.sleep(0.2)
