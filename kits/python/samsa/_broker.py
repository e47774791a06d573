import asyncio
import base64
import codecs
import copy
import hashlib
import json
import os
import re
import shutil
import subprocess
import sysconfig
import warnings
from contextlib import contextmanager
from datetime import date
from http.client import HTTPResponse
from io import BytesIO
from pathlib import Path
from types import SimpleNamespace
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Union
from urllib.error import HTTPError
from urllib.parse import quote, urlencode, urlsplit
from urllib.request import ProxyHandler, Request, build_opener

# Makes pytest report the failing line of the test instead of this module's frames.
__tracebackhide__ = True

STOP_TIMEOUT_SECONDS = 10
TOKEN_VARIABLE = "SAMSA_CONTROL_TOKEN"
# Lines of the startup message, in order.
REGISTRY_LINE = re.compile(r"schema registry is at (\S+)")
CONTROL_LINE = re.compile(r"control API is at (\S+)")
LOGIN_LINE = re.compile(r"logs? in with (.*)")
PROJECT_LINE = re.compile(r"^its project file is ")
# The most records per partition that the control API returns in one response.
PAGE_RECORDS = 10_000
ALL_RECORDS = 2**31 - 1
# The largest request that the control API accepts.
MAX_BODY_BYTES = 16 * 1024 * 1024
SEED_MEDIA_TYPES = {
    ".yaml": "application/yaml",
    ".yml": "application/yaml",
    ".json": "application/json",
    ".jsonl": "application/jsonl",
    ".ndjson": "application/jsonl",
    ".csv": "text/csv",
    ".tsv": "text/tab-separated-values",
}
Seed = Union[Mapping[str, Any], str, "os.PathLike[str]"]
# The broker is local, so ignore any configured HTTP proxy.
_opener = build_opener(ProxyHandler({}))


class SamsaError(Exception):
    """Raised when the broker rejects a request or a wait times out."""

    def __init__(self, message: str, code: Optional[str] = None):
        super().__init__(message)
        #: Kafka's name for the error, such as ``UNKNOWN_TOPIC_OR_PARTITION``, or samsa's own.
        self.code = code


class Samsa:
    """A running broker. Use it in a ``with`` statement, or call :meth:`close`.

    Results are dictionaries with the field names of samsa's control API. Extra keyword arguments are sent
    to that API in camel case: ``client_id="billing"`` becomes ``clientId``.
    """

    # For an isolated broker: the broker that started it, and its path in that broker's control API.
    _host: Optional["Samsa"] = None
    _path = ""
    _is_closed = False

    def __init__(
        self,
        *options: str,
        seed: Union[Seed, Sequence[Seed], None] = None,
        config: Optional[Mapping[str, Any]] = None,
        clock: Optional[str] = None,
        as_version: Optional[str] = None,
        tls: bool = False,
        users: Optional[Mapping[str, str]] = None,
        iam_users: Optional[Mapping[str, str]] = None,
        schema_registry: bool = False,
        control_token: Optional[str] = None,
        profile: Optional[str] = None,
        project: Union[str, "os.PathLike[str]", None] = None,
    ):
        """Starts a broker.

        :param options: passed to ``samsa start``, such as ``"--brokers", "3"``
        :param seed: the initial data, which :meth:`reset` restores: a seed, its path, or a list of these
        :param config: broker settings, with Kafka's names
        :param clock: ``"virtual"`` lets :meth:`advance_clock` drive session timeouts and retention
        :param as_version: act as this Apache Kafka release, such as ``"3.7"``
        :param tls: enable TLS with a generated certificate
        :param users: SASL users and their passwords, such as ``{"alice": "secret"}``
        :param iam_users: made-up access keys for Amazon MSK IAM logins, such as ``{"AKIATEST": "secret"}``
        :param schema_registry: also start a schema registry, at :attr:`schema_registry_url`
        :param control_token: token that the control API requires (default: ``SAMSA_CONTROL_TOKEN``)
        :param profile: ``"fast"`` shortens consumers' waits, ``"strict"`` adds Kafka's transient errors,
            ``"ci"`` does both, and ``"kafka"`` uses its default settings (default: ``SAMSA_PROFILE``, the
            project's profile, or ``"test"``)
        :param project: the path of a project file, such as ``samsa.config.yaml``; its ports and directory are not used
        """
        arguments = ["--memory", "--port", "0", "--control-port", "0", "--exit-with-parent", "--log-level", "warn"]
        flags = {str(option).partition("=")[0] for option in options}
        has_project = (project is not None or "--project" in flags) and "--no-project" not in flags
        if profile is None and not has_project:
            profile = os.environ.get("SAMSA_PROFILE") or "test"
        for name, value in _given(profile=profile, clock=clock, project=project).items():
            arguments += [f"--{name}", os.fspath(value)]
        arguments += options
        for key, value in (config or {}).items():
            arguments += ["--set", f"{key}={value}"]
        if as_version is not None:
            arguments += ["--as-version", as_version]
        self._users = dict(users or {})
        for user, password in self._users.items():
            arguments += ["--user", f"{user}:{password}"]
        for key_id, secret in (iam_users or {}).items():
            arguments += ["--iam-user", f"{key_id}:{secret}"]
            # The broker accepts this password from clients that do not sign requests.
            self._users.setdefault(key_id, hashlib.sha256(secret.encode()).hexdigest())
        if tls:
            arguments.append("--tls")
        if schema_registry:
            arguments.append("--schema-registry=0")
        if control_token == "":
            raise ValueError("control_token must not be empty")
        #: The token that is sent to the HTTP API; None if it requires none.
        self.control_token = _token_in(options) or control_token or os.environ.get(TOKEN_VARIABLE) or None
        # The environment keeps the token out of the process list.
        environment = {**os.environ, TOKEN_VARIABLE: self.control_token or "", "SAMSA_STOP_ON_EOF": "1"}
        self._process = subprocess.Popen(
            [_command(), "start", *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment
        )
        try:
            output = self._read_until(PROJECT_LINE if has_project else LOGIN_LINE if tls else CONTROL_LINE)
            #: None without a schema registry.
            self.schema_registry_url: Optional[str] = next(iter(REGISTRY_LINE.findall(output)), None)
            self.control_url = CONTROL_LINE.findall(output)[0]
            #: Path of the CA certificate that clients must trust; None without TLS.
            self.ca_file: Optional[str] = None
            for properties in LOGIN_LINE.findall(output):
                self._add_login(Path(properties).absolute())
            #: The ``host:port`` that clients connect to.
            self.bootstrap_servers: str = self.call("GET", "/health")["bootstrapServers"]
            if seed is not None:
                for each in seed if isinstance(seed, (list, tuple)) else [seed]:
                    self.seed(each)
        except BaseException:
            self.close()
            raise

    def _add_login(self, properties: Path) -> None:
        """Reads one user's librdkafka settings, which the broker writes beside the properties file."""
        path = properties.with_name(properties.stem.replace("client", "kcat", 1) + ".conf")
        settings = dict(line.split("=", 1) for line in path.read_text("utf-8").split("\n") if "=" in line)
        if "ssl.ca.location" in settings:
            self.ca_file = str(properties.with_name("ca.pem"))
        if "sasl.username" in settings and "sasl.password" in settings:
            self._users.setdefault(settings["sasl.username"], settings["sasl.password"])

    def _read_until(self, last_line: "re.Pattern[str]") -> str:
        output = ""
        for line in self._process.stdout:
            output += line
            if last_line.search(line):
                return output
        raise SamsaError(f"samsa exited with code {self._process.wait()} during startup; see stderr for the cause")

    def isolated(self) -> "Samsa":
        """Starts another broker in the same process, with the same options and seed but its own port and data."""
        host = self._host or self
        started = host.call("POST", "/isolated-brokers", {})
        broker = copy.copy(host)
        broker._host, broker._path = host, f"/isolated-brokers/{started['id']}"
        broker.bootstrap_servers = started["bootstrapServers"]
        broker.control_url = started["controlUrl"]
        broker.schema_registry_url = started.get("schemaRegistryUrl")
        return broker

    def _is_running(self) -> bool:
        return not self._is_closed and self._process.poll() is None

    def close(self) -> None:
        if self._host is not None:
            if self._is_running():
                self._is_closed = True
                self._host.call("DELETE", self._path)
            return
        # On Windows, terminate() kills the broker. It also shuts down when its stdin is closed.
        if os.name != "nt":
            self._process.terminate()
        self._process.stdin.close()
        try:
            self._process.wait(STOP_TIMEOUT_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
        self._process.stdout.close()

    def __enter__(self) -> "Samsa":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def client_config(self, user: Optional[str] = None, **more: Any) -> Dict[str, Any]:
        """Returns confluent-kafka settings with short reconnect backoffs.

        :param user: the user to authenticate as (default: the first of ``users``)
        """
        return {
            **self._security(user),
            "bootstrap.servers": self.bootstrap_servers,
            "reconnect.backoff.ms": 20,
            "reconnect.backoff.max.ms": 500,
            "topic.metadata.refresh.fast.interval.ms": 20,
            "enable.sparse.connections": False,
            **more,
        }

    def _security(self, user: Optional[str]) -> Dict[str, str]:
        config: Dict[str, str] = {}
        transport = "plaintext"
        if self.ca_file is not None:
            transport = "ssl"
            config = {"security.protocol": transport, "ssl.ca.location": self.ca_file}
        if self._users:
            name = next(iter(self._users)) if user is None else user
            config["security.protocol"] = f"sasl_{transport}"
            config["sasl.mechanism"] = "PLAIN"
            config["sasl.username"] = name
            config["sasl.password"] = self._users[name]
        return config

    # Data

    def seed(self, seed: Seed) -> None:
        """Adds topics, records and offsets to the seed, which :meth:`reset` restores.

        :param seed: a dictionary, or the path of a seed file or a data file
        """
        if not isinstance(seed, (str, os.PathLike)):
            content = json.dumps(seed, default=_json_value).encode()
            if not self._post_seed(content, "application/json", ""):
                self._upload_seed("-", content)
            return
        path = Path(seed)
        try:
            is_loaded = self._post_seed(path.read_bytes(), SEED_MEDIA_TYPES.get(path.suffix.lower()), path.stem)
        except SamsaError as error:
            raise SamsaError(f"{path}: {error}", error.code) from None
        if not is_loaded:
            self._upload_seed(str(path), b"")

    def _post_seed(self, content: bytes, media_type: Optional[str], topic: str) -> bool:
        """Sends a seed in one request. Returns False if it is binary, is too large or names other files."""
        if media_type is None or len(content) > MAX_BODY_BYTES or not _is_text(content):
            return False
        try:
            self._send("POST", f"/seed?topic={_name(topic)}", content, media_type)
        except SamsaError as error:
            if error.code == "SEED_NAMES_FILES":
                return False
            raise
        return True

    def _upload_seed(self, file: str, stdin: bytes) -> None:
        """Runs ``samsa seed``, which accepts every seed but takes longer than a request."""
        command = [_command(), "seed", "--control", self.control_url, "--", file]
        environment = {**os.environ, TOKEN_VARIABLE: self.control_token or ""}
        result = subprocess.run(command, input=stdin, capture_output=True, env=environment)
        if result.returncode != 0:
            raise SamsaError(result.stderr.decode(errors="replace").strip())

    def reset(self, keep_topics: bool = False) -> None:
        """Restores the seed and the virtual clock, and stops all faults. Clients stay connected.

        :param keep_topics: keep topics and running consumers, and delete only records and groups without members
        """
        self.call("POST", f"/reset{_query({'keep_topics': keep_topics})}")

    @contextmanager
    def test_scope(self, reset: str = "all", name: Optional[str] = None) -> Iterator["Samsa"]:
        """Resets the broker, and reverts the block's seeds, faults and changes to the clock at its end.

        :param reset: ``"all"``, ``"keep-topics"`` or ``"none"``
        :param name: scopes with different names count as concurrent, unless one is ``OUTER/INNER``
        """
        test = self.call("POST", "/tests", _given(reset=reset, name=name))["id"]
        try:
            yield self
        finally:
            if self._is_running():
                self.call("DELETE", f"/tests/{test}")

    def report(self) -> str:
        """Describes the current test: error responses, groups and their lag, open transactions, topics that
        were never read, and faults that never fired.
        """
        return self.call("GET", "/report")["text"]

    def snapshot(self) -> str:
        """Saves all topics, records and groups, and returns an id for :meth:`restore`."""
        return self.call("POST", "/snapshots")["id"]

    def restore(self, snapshot: str) -> None:
        self.call("POST", f"/snapshots/{snapshot}/restore")

    def produce(self, topic: str, *values: Union[str, bytes, Mapping[str, Any]], **schemas: Any) -> None:
        """Produces strings, bytes, or records such as ``{"key": "a", "value": b"b", "partition": 0}``.

        ``key_schema`` and ``value_schema`` name the subjects to serialize with (default: those of the topic's seed).
        """
        records = [value if isinstance(value, Mapping) else {"value": value} for value in values]
        self.call("POST", f"/topics/{_name(topic)}/records", {**_json_names(schemas), "records": records})

    def records(self, topic: str, **options: Any) -> List[Dict[str, Any]]:
        """Returns all records visible to consumers, with ``decodedKey`` and ``decodedValue`` if they have a schema.

        Options: ``partition``, ``from_``, ``max`` (per partition), ``isolation``.
        """
        query = {"decode": True, **_json_names(options)}
        limit = query.pop("max", ALL_RECORDS)
        records: List[Dict[str, Any]] = []
        pending = [(query, limit)]
        while pending:
            query, left = pending.pop()
            page = self.call("GET", f"/topics/{_name(topic)}/records{_query({**query, 'max': min(left, PAGE_RECORDS)})}")
            records += page["records"]
            if left > PAGE_RECORDS:
                pending += [({**query, **position}, left - PAGE_RECORDS) for position in page.get("next", [])]
        return sorted(records, key=lambda record: record["partition"])

    def offsets(self, group_id: str) -> Dict[str, Any]:
        """Returns a group's committed ``offsets`` and its ``lag``."""
        return self.call("GET", f"/groups/{_name(group_id)}/offsets")

    def share_records(self, group_id: str, **options: Any) -> List[Dict[str, Any]]:
        """Returns a share group's records with their ``state`` and ``deliveryCount``.

        Options: ``topic``, ``partition``, ``state``.
        """
        query = _query({"decode": True, "max": ALL_RECORDS, **options})
        return self.call("GET", f"/share-groups/{_name(group_id)}/records{query}")["records"]

    def requests(self, **match: Any) -> List[Dict[str, Any]]:
        """Returns the journal's requests and responses. Filters: ``api``, ``client_id``, ``error``, ``after``."""
        return self.call("GET", f"/journal{_query({'all': True, **match})}")["entries"]

    # Fault injection

    def fault(self, kind: str, **spec: Any) -> "Fault":
        """Injects a fault, which stays active until it is stopped or has fired ``times`` times::

            samsa.fault("error", api="Produce", error="NOT_LEADER_OR_FOLLOWER", times=2)
        """
        return Fault(self, self.call("POST", "/faults", {"kind": kind, **_json_names(spec)})["id"])

    def fence_producer(self, transactional_id: str) -> None:
        """Fences a transactional producer, as a second producer with the same id would."""
        self.call("POST", f"/transactions/{_name(transactional_id)}/fence")

    def rebalance(self, group_id: str) -> int:
        """Starts a rebalance of a group. Returns the number of members."""
        return self.call("POST", f"/groups/{_name(group_id)}/rebalance")["members"]

    def evict(self, group_id: str, **members: Any) -> int:
        """Removes members as a session timeout would, and returns their number. Filters: ``member_id``, ``client_id``."""
        return self.call("POST", f"/groups/{_name(group_id)}/evict", _json_names(members))["members"]

    def redeliver(self, group_id: str, **records: Any) -> int:
        """Makes a group consume records again, and returns the number of partitions. Filters: ``topic``, ``partition``, ``offset``."""
        return self.call("POST", f"/groups/{_name(group_id)}/redeliver", records)["partitions"]

    def expire_locks(self, group_id: str, **records: Any) -> int:
        """Expires a share group's acquisition locks. Filters: ``topic``, ``partition``, ``offset``."""
        return self.call("POST", f"/share-groups/{_name(group_id)}/expire-locks", records)["expired"]

    def restart(self) -> None:
        """Restarts the broker on the same port, keeping its data."""
        self.call("POST", "/restart")

    def advance_clock(self, duration: str) -> None:
        """Advances the virtual clock by a duration such as ``"45s"`` or ``"2m"``."""
        self.call("POST", "/clock", {"advance": duration})

    # Waits time out after ``timeout_ms`` (default: 10 seconds)

    @property
    def aio(self) -> "AsyncWaits":
        """The waits as coroutines, which do not block the event loop: ``await samsa.aio.wait_for_idle()``."""
        return AsyncWaits(self)

    def wait_for_messages(self, topic: str, count: int = 1, **more: Any) -> List[Dict[str, Any]]:
        """Waits until a topic has at least ``count`` records, and returns them."""
        return self._wait("messages", topic=topic, count=count, **{"decode": True, **more})["records"]

    def wait_for_assignment(self, group_id: str, **more: Any) -> Dict[str, Any]:
        """Waits until a group's members fetch from all partitions of their topics, and returns the group."""
        return self._wait("assignment", group_id=group_id, **more)

    def wait_for_processed(self, group_id: str, topic: Optional[str] = None, **more: Any) -> None:
        """Waits until a group has committed all records, optionally of one topic only.

        Fails if the group has skipped records of this test, unless ``allow_skipped`` is true.
        """
        self._wait("processed", group_id=group_id, **_given(topic=topic), **more)

    def wait_for_idle(self, **more: Any) -> None:
        """Waits until every group with members has processed all records, and no transaction is open.

        Options: ``groups`` (those that must have members), ``settle_ms``, ``allow_skipped``.
        """
        self._wait("idle", **more)

    def wait_for_commit(self, group_id: str, topic: str, offset: int, **more: Any) -> Dict[str, Any]:
        """Waits until the group has committed this offset, or a later one, in ``partition`` (default: any)."""
        return self._wait("commit", group_id=group_id, topic=topic, offset=offset, **more)

    def wait_for_group(self, group_id: str, **more: Any) -> Dict[str, Any]:
        """Waits until a group has the given number of ``members`` and ``state``, and returns it."""
        return self._wait("group", group_id=group_id, **more)

    def wait_for_share_records(self, group_id: str, count: int = 1, **more: Any) -> List[Dict[str, Any]]:
        """Waits until ``count`` records have the given ``state`` or ``delivery_count``, and returns them."""
        return self._wait("share-records", group_id=group_id, count=count, **{"decode": True, **more})["records"]

    def wait_for_request(self, api: str, **more: Any) -> Dict[str, Any]:
        """Waits for a completed request of an API, and returns it."""
        return self._wait("request", api=api, **more)

    def _wait(self, what: str, **spec: Any) -> Any:
        try:
            return _warn(self.call("POST", f"/wait/{what}", _json_names(spec)))
        except SamsaError as error:
            if error.code != "WAIT_TIMEOUT" or not _is_in_event_loop():
                raise
            advice = f"Use await samsa.aio.wait_for_{what.replace('-', '_')}(...)"
            message = f"{error}. This call blocked the running asyncio event loop and its clients. {advice}"
            raise SamsaError(message, error.code) from None

    def call(self, method: str, path: str, body: Optional[Mapping[str, Any]] = None) -> Any:
        """Sends a request to the control API, which is described at ``/openapi.json``."""
        data = None if body is None else json.dumps(body, default=_json_value).encode()
        return self._send(method, path, data, "application/json")

    def _send(self, method: str, path: str, data: Optional[bytes], media_type: str) -> Any:
        headers = {} if data is None else {"Content-Type": media_type}
        if self.control_token is not None:
            headers["Authorization"] = f"Bearer {self.control_token}"
        request = Request(self.control_url + path, data, headers, method=method)
        try:
            with _opener.open(request) as response:
                return json.load(response)
        except HTTPError as error:
            with error:
                raise _error(error.read().decode()) from None


class Fault:
    """An injected fault. As a context manager, it stops at the end of the block."""

    def __init__(self, samsa: Samsa, id: int):
        self._samsa = samsa
        self._id = id

    @property
    def hits(self) -> int:
        """How many times the fault has fired. Also works after :meth:`stop`."""
        return self._samsa.call("GET", f"/faults/{self._id}")["hits"]

    def wait(self, hits: int = 1, **more: Any) -> None:
        """Waits until the fault has fired ``hits`` times."""
        self._samsa._wait("fault", id=self._id, hits=hits, **more)

    def resume(self) -> None:
        """Lets the requests at a breakpoint proceed, without stopping the fault."""
        self._samsa.call("POST", f"/faults/{self._id}/resume")

    def stop(self) -> None:
        self._samsa.call("DELETE", f"/faults/{self._id}")

    def __enter__(self) -> "Fault":
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()


class AsyncWaits:
    """The waits of :class:`Samsa` for asyncio, with the same arguments and results. They can be cancelled."""

    def __init__(self, samsa: Samsa):
        self._samsa = samsa

    async def wait_for_messages(self, topic: str, count: int = 1, **more: Any) -> List[Dict[str, Any]]:
        return (await self._wait("messages", topic=topic, count=count, **{"decode": True, **more}))["records"]

    async def wait_for_assignment(self, group_id: str, **more: Any) -> Dict[str, Any]:
        return await self._wait("assignment", group_id=group_id, **more)

    async def wait_for_processed(self, group_id: str, topic: Optional[str] = None, **more: Any) -> None:
        await self._wait("processed", group_id=group_id, **_given(topic=topic), **more)

    async def wait_for_idle(self, **more: Any) -> None:
        await self._wait("idle", **more)

    async def wait_for_commit(self, group_id: str, topic: str, offset: int, **more: Any) -> Dict[str, Any]:
        return await self._wait("commit", group_id=group_id, topic=topic, offset=offset, **more)

    async def wait_for_group(self, group_id: str, **more: Any) -> Dict[str, Any]:
        return await self._wait("group", group_id=group_id, **more)

    async def wait_for_share_records(self, group_id: str, count: int = 1, **more: Any) -> List[Dict[str, Any]]:
        found = await self._wait("share-records", group_id=group_id, count=count, **{"decode": True, **more})
        return found["records"]

    async def wait_for_request(self, api: str, **more: Any) -> Dict[str, Any]:
        return await self._wait("request", api=api, **more)

    async def wait_for_fault(self, fault: Fault, hits: int = 1, **more: Any) -> None:
        """Like :meth:`Fault.wait`."""
        await self._wait("fault", id=fault._id, hits=hits, **more)

    async def _wait(self, what: str, **spec: Any) -> Any:
        # A blocking request in a thread could not be cancelled, and would occupy the application's executor.
        url = urlsplit(self._samsa.control_url)
        body = json.dumps(_json_names(spec), default=_json_value)
        head = [f"POST /wait/{what} HTTP/1.1", f"Host: {url.netloc}", "Connection: close"]
        head += ["Content-Type: application/json", f"Content-Length: {len(body)}"]
        if self._samsa.control_token is not None:
            head.append(f"Authorization: Bearer {self._samsa.control_token}")
        reader, writer = await asyncio.open_connection(url.hostname, url.port)
        try:
            writer.write("\r\n".join([*head, "", body]).encode())
            received = BytesIO(await reader.read())
        finally:
            writer.close()
        with HTTPResponse(SimpleNamespace(makefile=lambda _: received)) as response:
            response.begin()
            if response.status != 200:
                raise _error(response.read().decode())
            return _warn(json.load(response))


def _warn(result: Dict[str, Any]) -> Dict[str, Any]:
    """Issues the warnings of a wait at the line that called it."""
    for message in result.get("warnings", []):
        warnings.warn(_python_names(message), stacklevel=4)
    return result


def _python_names(message: str) -> str:
    return message.replace("the option allowSkipped", "allow_skipped=True")


def _is_in_event_loop() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True


def _given(**options: Any) -> Dict[str, Any]:
    return {name: value for name, value in options.items() if value is not None}


def _token_in(options: Sequence[str]) -> Optional[str]:
    """Returns the value of the last ``--control-token`` option."""
    token = None
    for option, following in zip(options, [*options[1:], None]):
        name, equals, value = str(option).partition("=")
        if name == "--control-token":
            token = value if equals else following
    return token


def _command() -> str:
    """Returns the executable installed with this package, or else the one on the PATH."""
    command = shutil.which("samsa", path=sysconfig.get_path("scripts")) or shutil.which("samsa")
    if command is None:
        raise SamsaError("cannot find the samsa command next to Python or on the PATH; install the samsa wheel")
    return command


def _is_text(content: bytes) -> bool:
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return True
    try:
        content.decode()
    except UnicodeDecodeError:
        return False
    return True


def _name(text: str) -> str:
    return quote(text, safe="")


def _query(options: Mapping[str, Any]) -> str:
    values = {name: json.dumps(value) if isinstance(value, bool) else value for name, value in options.items()}
    return "?" + urlencode(_json_names(values))


def _json_value(value: Any) -> Any:
    """Converts a value that JSON lacks to the form that a seed accepts."""
    if isinstance(value, (bytes, bytearray, memoryview)):
        return {"base64": base64.b64encode(value).decode()}
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    if isinstance(value, date):
        return value.isoformat()
    raise TypeError(f"Cannot serialize {type(value).__name__} as JSON; convert it to a string")


def _json_names(options: Mapping[str, Any]) -> Dict[str, Any]:
    """Converts names to camel case: ``client_id`` to ``clientId``, ``from_`` to ``from``."""
    return {
        re.sub(r"_(\w)", lambda match: match[1].upper(), name.rstrip("_")): value
        for name, value in options.items()
    }


def _error(response: str) -> SamsaError:
    try:
        error = json.loads(response)["error"]
        return SamsaError(_python_names(error["message"]), error["code"])
    except (ValueError, KeyError, TypeError):
        return SamsaError(response)
