"""Loads seeds."""

import codecs
import json
import os
import subprocess
from pathlib import Path

from ._control import TOKEN_VARIABLE, ControlClient, json_value, path_segment
from ._errors import SamsaError
from ._options import (
    Seed,
)
from ._process import find_executable

__tracebackhide__ = True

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


class SeedOperations(ControlClient):
    schema_registry_url: str | None

    def topics(self, *names: str) -> None:
        """Adds empty topics to the seed."""
        self.seed({"topics": {name: {} for name in names}})

    def seed(self, seed: Seed) -> None:
        """Adds topics, records and offsets to the seed, which :meth:`reset` restores.

        :param seed: a dictionary, or the path of a seed file, a data file or a clone
        """
        if not isinstance(seed, (str, os.PathLike)):
            content = json.dumps(seed, default=json_value).encode()
            if not self._post_seed(content, "application/json", ""):
                self._upload_seed("-", content)
            return
        path = Path(seed)
        try:
            media_type = SEED_MEDIA_TYPES.get(path.suffix.lower())
            is_loaded = not path.is_dir() and self._post_seed(path.read_bytes(), media_type, path.stem)
        except SamsaError as error:
            raise SamsaError(f"{path}: {error}", error.code) from None
        if not is_loaded:
            self._upload_seed(str(path), b"")
        if path.is_dir() and self.schema_registry_url is None:
            # A clone with schemas enables the registry.
            self.schema_registry_url = self.call("GET", "/health").get("schemaRegistryUrl")

    def _post_seed(self, content: bytes, media_type: str | None, topic: str) -> bool:
        """Sends a seed in one request. Returns False if it is binary, is too large or names other files."""
        if media_type is None or len(content) > MAX_BODY_BYTES or not _is_text(content):
            return False
        try:
            self._send("POST", f"/seed?topic={path_segment(topic)}", content, media_type)
        except SamsaError as error:
            if error.code == "SEED_NAMES_FILES":
                return False
            raise
        return True

    def _upload_seed(self, file: str, stdin: bytes) -> None:
        """Runs ``samsa seed``, which accepts every seed but takes longer than a request."""
        command = [find_executable(), "seed", "--control", self.control_url, "--", file]
        environment = {**os.environ, TOKEN_VARIABLE: self.control_token or ""}
        result = subprocess.run(command, input=stdin, capture_output=True, env=environment)
        if result.returncode != 0:
            raise SamsaError(result.stderr.decode(errors="replace").strip())


def _is_text(content: bytes) -> bool:
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return True
    try:
        content.decode()
    except UnicodeDecodeError:
        return False
    return True
