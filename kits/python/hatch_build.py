"""Builds the samsa executable with Node, and adds it to the wheel."""

import json
import shutil
import subprocess
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class ExecutableHook(BuildHookInterface):  # type: ignore[type-arg]  # The parameters differ between releases.
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        checkout = Path(self.root).parents[1]
        node = _require("node")
        subprocess.run([node, "scripts/install-build-packages.mjs"], cwd=checkout, check=True)
        with TemporaryDirectory() as directory:
            manifest = Path(directory, "contents.json")
            subprocess.run([node, "scripts/release/wheel-contents.ts", manifest], cwd=checkout, check=True)
            contents = json.loads(manifest.read_bytes())
        build_data["pure_python"] = False
        build_data["tag"] = contents["tag"]
        build_data["shared_scripts"][contents["executable"]] = contents["command"]
        for name, path in contents["licences"].items():
            build_data["extra_metadata"][path] = name


def _require(command: str) -> str:
    path = shutil.which(command)
    if path is None:
        raise RuntimeError(
            f"Cannot build samsa-kafka: {command} is not on the PATH. "
            "Install Node 26.14 or later with npm, or install a built wheel, which needs neither."
        )
    return path
