"""The HTTP client of the control API."""

import base64
import json
import os
from collections.abc import Mapping
from datetime import date
from http.client import HTTPResponse
from io import BytesIO
from types import SimpleNamespace
from typing import Any
from urllib.error import HTTPError
from urllib.parse import quote, urlencode, urlsplit
from urllib.request import ProxyHandler, Request, build_opener
lazy import asyncio

from ._errors import parse_error
from ._names import json_names

# Makes pytest report the failing line of the test instead of this module's frames.
__tracebackhide__ = True

TOKEN_VARIABLE = "SAMSA_CONTROL_TOKEN"
# The broker is local, so ignore any configured HTTP proxy.
_opener = build_opener(ProxyHandler({}))


class ControlClient:
    control_url: str
    #: The token that is sent to the HTTP API; None if it requires none.
    control_token: str | None

    def call(self, method: str, path: str, body: Mapping[str, Any] | None = None) -> Any:
        """Sends a request to the control API, which is described at ``/openapi.json``."""
        data = None if body is None else json.dumps(body, default=json_value).encode()
        return self._send(method, path, data, "application/json")

    def _request(
        self,
        method: str,
        path: str,
        *,
        query: Mapping[str, Any] | None = None,
        body: Mapping[str, Any] | None = None,
    ) -> Any:
        """Like :meth:`call`, with Python's names in the options and in errors."""
        if query is not None:
            path += _query(query)
        data = None if body is None else _json_body(body)
        return self._send(method, path, data, "application/json", has_options=True)

    def _send(self, method: str, path: str, data: bytes | None, media_type: str, has_options: bool = False) -> Any:
        headers = {} if data is None else {"Content-Type": media_type}
        if self.control_token is not None:
            headers["Authorization"] = f"Bearer {self.control_token}"
        request = Request(self.control_url + path, data, headers, method=method)
        try:
            with _opener.open(request) as response:
                return json.load(response)
        except HTTPError as error:
            with error:
                raise parse_error(error.read().decode(), has_options) from None

    async def _post_async(self, path: str, options: Mapping[str, Any]) -> Any:
        # A blocking request in a thread could not be cancelled, and would occupy the application's executor.
        url = urlsplit(self.control_url)
        body = _json_body(options)
        head = [f"POST {path} HTTP/1.1", f"Host: {url.netloc}", "Connection: close"]
        head += ["Content-Type: application/json", f"Content-Length: {len(body)}"]
        if self.control_token is not None:
            head.append(f"Authorization: Bearer {self.control_token}")
        reader, writer = await asyncio.open_connection(url.hostname, url.port)
        try:
            writer.write("\r\n".join([*head, "", ""]).encode() + body)
            received = BytesIO(await reader.read())
        finally:
            writer.close()
        connection: Any = SimpleNamespace(makefile=lambda _: received)
        with HTTPResponse(connection) as response:
            response.begin()
            if response.status != 200:
                raise parse_error(response.read().decode(), has_options=True)
            return json.load(response)


def given(**options: Any) -> dict[str, Any]:
    return {name: value for name, value in options.items() if value is not None}


def path_segment(text: str) -> str:
    return quote(text, safe="")


def _query(options: Mapping[str, Any]) -> str:
    values = {name: json.dumps(value) if isinstance(value, bool) else value for name, value in options.items()}
    return "?" + urlencode(json_names(values))


def json_value(value: Any) -> Any:
    """Converts a value that JSON lacks to the form that a seed accepts."""
    if isinstance(value, (bytes, bytearray, memoryview)):
        return {"base64": base64.b64encode(value).decode()}
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    if isinstance(value, date):
        return value.isoformat()
    raise TypeError(f"Cannot serialize {type(value).__name__} as JSON; convert it to a string")


def _json_body(options: Mapping[str, Any]) -> bytes:
    return json.dumps(json_names(options), default=json_value).encode()
