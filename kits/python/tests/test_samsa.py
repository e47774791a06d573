import socket
import ssl
import struct
from urllib.error import HTTPError
from urllib.request import urlopen

import pytest

from samsa import Samsa, SamsaError


def values(records):
    return [record["value"] for record in records]


def test_starts_from_the_seed(samsa):
    assert values(samsa.records("orders")) == ["seeded"]
    samsa.produce("orders", "of this test")


def test_resets_between_tests(samsa):
    assert values(samsa.records("orders")) == ["seeded"]


def test_records_have_keys_partitions_and_any_text(samsa):
    samsa.produce("payments", {"key": "ключ", "value": "€ 12", "partition": 1}, "second")
    [record] = samsa.records("payments", partition=1, max=1)
    assert (record["key"], record["value"]) == ("ключ", "€ 12")
    assert values(samsa.records("orders", from_=1)) == []


def test_restores_a_snapshot(samsa):
    snapshot = samsa.snapshot()
    samsa.produce("orders", "later")
    samsa.restore(snapshot)
    assert values(samsa.records("orders")) == ["seeded"]


def test_wait_timeout_reports_the_actual_state(samsa):
    assert values(samsa.wait_for_messages("orders")) == ["seeded"]
    with pytest.raises(SamsaError, match="2 messages in orders, and saw instead: 1: "):
        samsa.wait_for_messages("orders", 2, timeout_ms=50)


def test_reports_lag_and_waits_for_commits(samsa):
    samsa.seed({"groups": {"billing": {"offsets": {"orders": 0}}}})
    assert samsa.wait_for_group("billing", state="Empty")["groupId"] == "billing"
    assert samsa.offsets("billing")["lag"] == 1
    with pytest.raises(SamsaError, match="billing"):
        samsa.wait_for_processed("billing", "orders", timeout_ms=50)
    samsa.call("PUT", "/groups/billing/offsets", {"offsets": {"orders": {"0": 1}}})
    samsa.wait_for_processed("billing")


def api_versions(samsa):
    """Sends ApiVersions and returns the response's correlation id, or nothing if the broker disconnects."""
    host, port = samsa.bootstrap_servers.split(":")
    with socket.create_connection((host, int(port)), timeout=10) as connection:
        connection.sendall(struct.pack(">ihhih", 10, 18, 0, 7, -1))
        return connection.recv(8)[4:]


def test_reports_share_group_records(samsa):
    samsa.seed({"shareGroups": {"workers": {"offsets": {"orders": 0}}}})
    [record] = samsa.wait_for_share_records("workers", state="available")
    assert (record["value"], record["deliveryCount"]) == ("seeded", 0)
    assert samsa.share_records("workers", state="archived") == []
    assert samsa.expire_locks("workers", topic="orders") == 0


def test_disturbs_a_group(samsa):
    samsa.seed({"groups": {"auditing": {"offsets": {"orders": 1}}}})
    assert samsa.rebalance("auditing") == 0
    with pytest.raises(SamsaError, match="No member of group auditing"):
        samsa.evict("auditing", client_id="other")
    assert samsa.redeliver("auditing", topic="orders", partition=0) == 1
    assert samsa.offsets("auditing")["lag"] == 1
    with samsa.fault("breakpoint", api="Produce", when="after") as breakpoint:
        breakpoint.resume()


def test_a_fault_fires_until_it_is_stopped(samsa):
    with samsa.fault("disconnect", api="ApiVersions", when="before") as fault:
        assert fault.hits == 0
        assert api_versions(samsa) == b""
        fault.wait()
        with pytest.raises(SamsaError, match="fired 1 of 2 times .*: .*ApiVersions"):
            fault.wait(2, timeout_ms=50)
    assert api_versions(samsa) == b"\0\0\0\7"
    assert fault.hits == 1
    assert len(samsa.requests(api="ApiVersions")) == 2


def test_lists_requests_after_a_restart(samsa):
    samsa.restart()
    assert api_versions(samsa) == b"\0\0\0\7"
    assert samsa.requests(api="ApiVersions") == [samsa.wait_for_request("ApiVersions")]


def test_errors_use_kafka_error_names(samsa):
    with pytest.raises(SamsaError) as raised:
        samsa.produce("orders & payments", "a")
    assert raised.value.code == "INVALID_TOPIC_EXCEPTION"


def test_advances_the_virtual_clock(samsa):
    before = samsa.call("GET", "/clock")["nowMs"]
    samsa.advance_clock("45s")
    assert samsa.call("GET", "/clock")["nowMs"] == before + 45_000


def test_starts_without_the_fixture():
    with Samsa("--brokers", "2", seed={"topics": {"orders": {}}}) as cluster:
        assert len(cluster.client_config()["bootstrap.servers"].split(",")) == 2
        assert cluster.records("orders") == []


def test_client_config_includes_tls_and_sasl():
    with Samsa(tls=True, users={"alice": "secret", "bob": "other"}) as secured:
        config = secured.client_config("bob")
        assert config["security.protocol"] == "sasl_ssl"
        assert (config["sasl.username"], config["sasl.password"]) == ("bob", "other")
        host, port = config["bootstrap.servers"].split(":")
        trust = ssl.create_default_context(cafile=config["ssl.ca.location"])
        with socket.create_connection((host, int(port))) as connection:
            assert trust.wrap_socket(connection, server_hostname=host).version() == "TLSv1.3"


def test_client_config_has_the_certificate_and_the_mechanism_of_a_project_file(tmp_path):
    project = tmp_path / "samsa.config.yaml"
    project.write_text(
        "{ tls: { clientCertificates: required }, users: { ada: a, bob: b },"
        " config: { sasl.enabled.mechanisms: SCRAM-SHA-512 } }"
    )
    with Samsa(project=project) as broker:
        config = broker.client_config("bob")
        assert (config["sasl.mechanism"], config["sasl.username"]) == ("SCRAM-SHA-512", "bob")
        trust = ssl.create_default_context(cafile=config["ssl.ca.location"])
        trust.load_cert_chain(config["ssl.certificate.location"], config["ssl.key.location"])
        host, port = config["bootstrap.servers"].split(":")
        with trust.wrap_socket(socket.create_connection((host, int(port))), server_hostname=host) as connection:
            # ApiVersions v0 with the correlation id 7.
            connection.sendall(struct.pack(">ihhih", 10, 18, 0, 7, -1))
            assert connection.recv(8)[4:] == struct.pack(">i", 7)


def test_client_config_authenticates_an_iam_user():
    with Samsa(tls=True, iam_users={"AKIATEST": "secret"}) as secured:
        config = secured.client_config()
        assert config["sasl.username"] == "AKIATEST"
        with open(secured.ca_file.replace("ca.pem", "kcat.conf")) as generated:
            assert f"sasl.password={config['sasl.password']}\n" in generated.read()


def test_reports_a_failed_start():
    with pytest.raises(SamsaError, match="exited with code 2"):
        Samsa("--no-such-option")


def test_starts_a_schema_registry():
    with Samsa(schema_registry=True) as samsa, urlopen(f"{samsa.schema_registry_url}/subjects") as response:
        assert response.read() == b"[]"


@pytest.mark.parametrize(
    "options, token, expected",
    [
        ([], None, "from-environment"),
        ([], "secret", "secret"),
        (["--control-token", "secret"], None, "secret"),
        (["--control-token=c2VjcmV0=="], None, "c2VjcmV0=="),
    ],
)
def test_sends_the_control_token(monkeypatch, options, token, expected):
    monkeypatch.setenv("SAMSA_CONTROL_TOKEN", "from-environment")
    with Samsa(*options, control_token=token) as samsa:
        assert samsa.control_token == expected
        samsa.reset()
        with pytest.raises(HTTPError, match="401") as raised:
            urlopen(f"{samsa.control_url}/topics")
        raised.value.close()


def test_gets_the_token_of_a_secured_broker(monkeypatch):
    monkeypatch.delenv("SAMSA_CONTROL_TOKEN", raising=False)
    with Samsa("--user", "alice:secret") as host, host.isolated() as isolated:
        for samsa in (host, isolated):
            samsa.produce("orders", "tea")
            assert values(samsa.records("orders")) == ["tea"]
            with pytest.raises(HTTPError, match="401") as raised:
                urlopen(f"{samsa.control_url}/topics")
            raised.value.close()
    with Samsa() as samsa:
        assert samsa.control_token is None


def test_each_failure_is_reported_and_leaves_nothing_behind(pytester):
    pytester.makeconftest(
        """
        import pytest

        @pytest.fixture(scope="session")
        def samsa_options():
            return {"clock": "virtual"}
        """
    )
    pytester.makepyfile(
        """
        import pytest

        seen = []

        def state(samsa):
            return [samsa.call("GET", path) for path in ["/clock", "/topics", "/faults"]]

        @pytest.mark.parametrize("run", [1, 2])
        def test_fails(samsa, run):
            seen.append(state(samsa))
            samsa.seed({"topics": {"orders": {"records": [{"value": "a"}]}}})
            samsa.advance_clock("1h")
            samsa.fault("drop", api="Produce", topic="odr" + "ers").stop()
            assert False

        def test_passes(samsa):
            assert seen == [state(samsa)] * 2
        """
    )
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(failed=2, passed=1)
    result.stdout.fnmatch_lines(["*samsa report*", "  orders: 1 record", "*odrers*"] * 2)


def test_options_apply_across_pages(samsa):
    samsa.produce("many", *["a"] * 20_010)
    records = samsa.records("many", from_=2, max=10_001)
    expected = [(partition, offset) for partition in (0, 1) for offset in range(2, 10_003)]
    assert [(record["partition"], record["offset"]) for record in records] == expected


def test_selects_a_profile():
    with Samsa(profile="strict") as broker:
        assert broker.call("GET", "/health")["profile"] == "strict"


def test_uses_a_project_file_only_on_request(tmp_path, monkeypatch):
    project = tmp_path / "samsa.config.yaml"
    project.write_text(
        "{ profile: ci, tls: true, users: { ada: secret }, schemaRegistry: true,"
        " seed: { topics: { own: { records: [{ value: a }] } } } }"
    )
    monkeypatch.chdir(tmp_path)
    with Samsa(project=project) as host, host.isolated() as broker:
        assert broker.call("GET", "/health")["profile"] == "ci"
        assert values(broker.records("own")) == ["a"]
        assert host.schema_registry_url
        config = broker.client_config()
        assert (config["security.protocol"], config["sasl.password"]) == ("sasl_ssl", "secret")
    with Samsa() as broker:
        assert broker.call("GET", "/topics") == {"topics": []}


def test_a_clone_with_schemas_enables_the_registry(tmp_path):
    (tmp_path / "clone.json").write_text(
        """{"format": "samsa-clone", "version": 1, "createdAt": "", "topics": [], "groups": [],
        "subjects": [{"name": "a-value", "compatibility": "NONE", "versions": [
        {"version": 1, "id": 7, "schemaType": "AVRO", "schema": "\\"int\\"", "references": []}]}]}"""
    )
    with Samsa(seed=tmp_path) as host, host.isolated() as broker:
        for each in (host, broker):
            with urlopen(f"{each.schema_registry_url}/subjects") as response:
                assert response.read() == b'["a-value"]'
