"""Runs the samsa executable."""

import json
import os
import re
import shutil
import subprocess
import sysconfig
from collections.abc import Sequence
from importlib import metadata
from typing import IO, Any, cast

from ._control import TOKEN_VARIABLE
from ._errors import SamsaError

__tracebackhide__ = True

STOP_TIMEOUT_SECONDS = 10
INSTALL_ADVICE = "Reinstall samsa-kafka, which contains the matching executable."


class BrokerProcess:
    """A running ``samsa start``."""

    def __init__(self, arguments: Sequence[str], control_token: str | None):
        self._executable = find_executable()
        # The environment keeps the token out of the process list.
        environment = {**os.environ, TOKEN_VARIABLE: control_token or "", "SAMSA_STOP_ON_EOF": "1"}
        command = [self._executable, "start", "--json", *arguments]
        self._child = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment)
        self.pid = self._child.pid
        self._input = cast(IO[bytes], self._child.stdin)
        self._output = cast(IO[bytes], self._child.stdout)

    def wait_until_ready(self) -> dict[str, Any]:
        """Returns the fields of the line that ``samsa start --json`` prints."""
        result = next(filter(None, map(_parse_result, self._output)), None)
        if result is None:
            raise self._explain_exit()
        _check_version(self._executable, result["version"])
        if result["status"] != "ready":
            raise SamsaError(f"samsa exited with code {self._child.wait()} during startup: {result['message']}")
        return result

    def _explain_exit(self) -> SamsaError:
        """Explains an exit without a result: the executable predates ``--json``, cannot run, or has crashed."""
        query = subprocess.run([self._executable, "--version"], capture_output=True, text=True)
        version = (query.stdout or query.stderr).strip()
        _check_version(self._executable, version)
        return SamsaError(
            f"{self._executable} exited with code {self._child.wait()} during startup. "
            f"With --version, it prints: {version}"
        )

    def is_running(self) -> bool:
        return self._child.poll() is None

    def stop(self) -> None:
        # On Windows, terminate() kills the broker. It also shuts down when its stdin is closed.
        if os.name != "nt":
            self._child.terminate()
        self._input.close()
        try:
            self._child.wait(STOP_TIMEOUT_SECONDS)
        except subprocess.TimeoutExpired:
            self._child.kill()
            self._child.wait()
        self._output.close()


def _parse_result(line: bytes) -> dict[str, Any] | None:
    """Returns None for other output, which a wrapper script or a preloaded module can print first."""
    try:
        fields = json.loads(line)
    except ValueError:
        return None
    return fields if isinstance(fields, dict) and "status" in fields and "version" in fields else None


def find_executable() -> str:
    """Returns the executable installed with this package, or else the one on the PATH."""
    command = shutil.which("samsa", path=sysconfig.get_path("scripts")) or shutil.which("samsa")
    if command is None:
        raise SamsaError(f"Cannot find the samsa command next to Python or on the PATH. {INSTALL_ADVICE}")
    return command


def _check_version(executable: str, found: str) -> None:
    """Rejects an executable of an older minor release. A newer one supports every call of this kit."""
    try:
        kit = metadata.version("samsa-kafka")
    except metadata.PackageNotFoundError:
        # The kit runs from its sources.
        return
    release = _minor_release(found)
    if release and release < _minor_release(kit):
        raise SamsaError(f"The kit has version {kit}, but {executable} has the older version {found}. {INSTALL_ADVICE}")


def _minor_release(version: str) -> tuple[int, ...]:
    """Returns the major and the minor number, or an empty tuple if the text is not a version."""
    match = re.match(r"(\d+)\.(\d+)\.", version)
    return (int(match[1]), int(match[2])) if match else ()
