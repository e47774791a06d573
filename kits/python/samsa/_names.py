"""Converts the names of options between Python and the control API."""

import re
from collections.abc import Collection, Mapping
from typing import Any

ADVICE_NAMES = re.compile(r"\b(?:allowSkipped|settleMs|failOnWarnings|waitFor(?:Idle|Processed|Assignment))\b")


def json_names(options: Mapping[str, Any]) -> dict[str, Any]:
    """Converts names to camel case: ``client_id`` to ``clientId``, ``from_`` to ``from``."""
    return {
        re.sub(r"_(\w)", lambda match: match[1].upper(), name.rstrip("_")): value for name, value in options.items()
    }


def _python_name(match: re.Match[str]) -> str:
    return (
        "from_" if match[0] == "from" else re.sub(r"(?<=[a-z])[A-Z]", lambda letter: f"_{letter[0].lower()}", match[0])
    )


def python_options(message: str, names: Collection[str]) -> str:
    """Spells the options that a validation error names as keyword arguments."""
    return re.sub(r"\w+", lambda word: _python_name(word) if word[0] in names else word[0], message)


def python_advice(message: str) -> str:
    """Spells the methods and options that a warning, a report or a failed wait recommends as in Python."""
    return ADVICE_NAMES.sub(_python_name, message.replace("the option allowSkipped", "allow_skipped=True"))
