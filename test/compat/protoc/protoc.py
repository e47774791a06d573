"""Compiles the first file of each input line {"file.proto": "text", ...} and prints the result."""

import base64
import json
import os
import sys
import tempfile

import grpc_tools
from grpc_tools import protoc

GOOGLE = os.path.join(os.path.dirname(grpc_tools.__file__), "_proto")


def compile(files, folder):
    for name, text in files.items():
        path = os.path.join(folder, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8", newline="") as file:
            file.write(text)
    output = os.path.join(folder, "set.bin")
    errors = os.path.join(folder, "errors")
    saved_stderr = os.dup(2)
    with open(errors, "w+b") as file:
        os.dup2(file.fileno(), 2)
        try:
            status = protoc.main(
                ["protoc", f"-I{folder}", f"-I{GOOGLE}", f"--descriptor_set_out={output}", next(iter(files))]
            )
        finally:
            os.dup2(saved_stderr, 2)
            os.close(saved_stderr)
        file.seek(0)
        diagnostics = file.read().decode("utf-8", "replace")
    if status != 0:
        return {"error": diagnostics}
    with open(output, "rb") as file:
        return {"set": base64.b64encode(file.read()).decode()}


for line in sys.stdin:
    with tempfile.TemporaryDirectory() as folder:
        print(json.dumps(compile(json.loads(line), folder)), flush=True)
