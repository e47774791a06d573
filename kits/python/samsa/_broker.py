"""Starts, resets and stops a broker."""

import copy
import hashlib
import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from http.client import HTTPException
from pathlib import Path
from typing import Any

from ._async_waits import AsyncWaits
from ._control import TOKEN_VARIABLE, given
from ._errors import issue_warnings, secondary_to
from ._faults import FaultOperations
from ._names import python_advice
from ._options import (
    Seed,
)
from ._process import BrokerProcess
from ._records import RecordOperations
from ._seeds import SeedOperations

__tracebackhide__ = True


class Samsa(SeedOperations, RecordOperations, FaultOperations):
    """A running broker. Use it in a ``with`` statement, or call :meth:`close`.

    Results are dictionaries with the field names of samsa's control API. Extra keyword arguments are sent
    to that API in camel case. :mod:`samsa.typed` declares both.
    """

    # For an isolated broker: the broker that started it, and its path in that broker's control API.
    _host: Samsa | None = None
    _path = ""
    _is_closed = False

    def __init__(
        self,
        *options: str,
        seed: Seed | Sequence[Seed] | None = None,
        config: Mapping[str, Any] | None = None,
        clock: str | None = None,
        as_version: str | None = None,
        tls: bool = False,
        users: Mapping[str, str] | None = None,
        iam_users: Mapping[str, str] | None = None,
        schema_registry: bool = False,
        control_token: str | None = None,
        profile: str | None = None,
        project: str | os.PathLike[str] | None = None,
        fail_on_warnings: bool = False,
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
            project's profile, or ``"fast"``)
        :param project: the path of a project file, such as ``samsa.config.yaml``; its ports and directory are not used
        :param fail_on_warnings: raise :class:`SamsaError` instead of issuing a :class:`SamsaWarning`
        """
        arguments = ["--memory", "--port", "0", "--control-port", "0", "--exit-with-parent", "--log-level", "warn"]
        flags = {str(option).partition("=")[0] for option in options}
        has_project = (project is not None or "--project" in flags) and "--no-project" not in flags
        if profile is None and not has_project:
            profile = os.environ.get("SAMSA_PROFILE") or "fast"
        for name, value in given(profile=profile, clock=clock, project=project).items():
            arguments += [f"--{name}", os.fspath(value)]
        arguments += options
        for key, value in (config or {}).items():
            arguments += ["--set", f"{key}={value}"]
        if as_version is not None:
            arguments += ["--as-version", as_version]
        self._users = dict(users or {})
        self._logins: dict[str | None, dict[str, str]] = {}
        for user, password in self._users.items():
            arguments += ["--user", f"{user}:{password}"]
        for key_id, secret in (iam_users or {}).items():
            arguments += ["--iam-user", f"{key_id}:{secret}"]
            # The broker accepts this password from clients that do not sign requests.
            self._users.setdefault(key_id, hashlib.sha256(secret.encode()).hexdigest())
        if tls:
            arguments.append("--tls")
        if fail_on_warnings:
            arguments.append("--fail-on-warnings")
        if schema_registry:
            arguments.append("--schema-registry=0")
        if control_token == "":
            raise ValueError("control_token must not be empty")
        self._process = BrokerProcess(arguments, control_token or os.environ.get(TOKEN_VARIABLE))
        try:
            ready = self._process.wait_until_ready()
            #: The ``host:port`` that clients connect to.
            self.bootstrap_servers: str = ready["bootstrapServers"]
            #: None without a schema registry.
            self.schema_registry_url = ready["schemaRegistryUrl"]
            self.control_url = ready["controlUrl"]
            self.control_token = ready["controlToken"]
            #: Path of the CA certificate that clients must trust; None without TLS.
            self.ca_file: str | None = ready["caFile"]
            for login in ready["logins"]:
                self._add_login(login["user"], Path(login["kcat"]))
            if seed is not None:
                for each in seed if isinstance(seed, Sequence) and not isinstance(seed, str) else [seed]:
                    self.seed(each)
        except BaseException:
            self._process.stop()
            raise

    def _add_login(self, user: str | None, path: Path) -> None:
        """Reads one user's librdkafka settings."""
        settings = dict(line.split("=", 1) for line in path.read_text("utf-8").split("\n") if "=" in line)
        self._logins[user] = settings
        if "sasl.username" in settings and "sasl.password" in settings:
            self._users.setdefault(settings["sasl.username"], settings["sasl.password"])

    def isolated(self) -> Samsa:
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
        return not self._is_closed and self._process.is_running()

    def close(self) -> None:
        """Stops the broker, and then raises :class:`SamsaError` if a fault never fired."""
        if self._host is not None:
            if self._is_running():
                self._is_closed = True
                issue_warnings(self._host._request("DELETE", self._path))
            return
        try:
            # The process may be exiting, as after Ctrl-C.
            with suppress(OSError, HTTPException):
                if self._is_running():
                    issue_warnings(self._request("POST", "/check"))
        finally:
            self._process.stop()

    def __enter__(self) -> Samsa:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        with secondary_to(error):
            self.close()

    @property
    def aio(self) -> AsyncWaits:
        """The waits as coroutines, which do not block the event loop: ``await samsa.aio.wait_for_idle()``."""
        return AsyncWaits(self)

    def client_config(self, user: str | None = None, **more: Any) -> dict[str, Any]:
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

    def _security(self, user: str | None) -> dict[str, str]:
        if not self._logins:
            return {}
        first = next(iter(self._logins.values()))
        if not self._users:
            return self._logins.get(user, first)
        name = next(iter(self._users)) if user is None else user
        # The file omits a name or password that its format cannot express.
        return {**self._logins.get(name, first), "sasl.username": name, "sasl.password": self._users[name]}

    def reset(self, keep_topics: bool = False) -> None:
        """Restores the seed and the virtual clock, and stops all faults. Clients stay connected.

        Raises :class:`SamsaError` afterwards if it has removed a fault that never fired.

        :param keep_topics: keep topics and running consumers, and delete only records and groups without members
        """
        issue_warnings(self._request("POST", "/reset", query={"keep_topics": keep_topics, "check_faults": True}))

    @contextmanager
    def test_scope(self, reset: str = "all", name: str | None = None) -> Iterator[Samsa]:
        """Resets the broker, and reverts the block's seeds, faults and changes to the clock at its end.

        :param reset: ``"all"``, ``"keep-topics"`` or ``"none"``
        :param name: scopes with different names count as concurrent, unless one is ``OUTER/INNER``
        """
        test = self._request("POST", "/tests", body=given(reset=reset, name=name))
        error = None
        try:
            issue_warnings(test)
            yield self
        except BaseException as raised:
            error = raised
            raise
        finally:
            with secondary_to(error):
                if self._is_running():
                    issue_warnings(self._request("DELETE", f"/tests/{test['id']}"))

    def report(self) -> str:
        """Describes the current test: error responses, groups and their lag, open transactions, topics that
        were never read, and faults that never fired.
        """
        return python_advice(self.call("GET", "/report")["text"])

    def snapshot(self) -> str:
        """Saves all topics, records and groups, and returns an id for :meth:`restore`."""
        return str(self.call("POST", "/snapshots")["id"])

    def restore(self, snapshot: str) -> None:
        self.call("POST", f"/snapshots/{snapshot}/restore")
