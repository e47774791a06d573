import ast
import inspect
from typing import get_type_hints

import pytest

import samsa as kit
from samsa import typed


def test_a_star_import_adds_no_common_names():
    assert kit.__all__ == ["AsyncWaits", "Fault", "Samsa", "SamsaError", "SamsaWarning"]


@pytest.mark.parametrize("owner", [kit.Samsa, kit.AsyncWaits, kit.Fault, kit.SamsaError])
def test_annotations_can_be_evaluated(owner):
    for each in [owner, *dict(inspect.getmembers(owner, inspect.isfunction)).values()]:
        get_type_hints(each)


@pytest.mark.parametrize("name", ["Samsa", "AsyncWaits", "Fault"])
def test_the_typed_classes_match_the_implementation(name):
    assert getattr(typed, name) is getattr(kit, name)
    nodes = ast.walk(ast.parse(inspect.getsource(typed)))
    [declaration] = [node for node in nodes if isinstance(node, ast.ClassDef) and node.name == name]
    declared = {
        method.name: [each.arg for each in method.args.args + method.args.kwonlyargs]
        for method in declaration.body
        if method.args.kwarg
    }
    actual = {}
    for method, function in inspect.getmembers(getattr(kit, name), inspect.isfunction):
        spec = inspect.getfullargspec(inspect.unwrap(function))
        if spec.varkw and method != "client_config":
            actual[method] = spec.args + spec.kwonlyargs
    assert declared == actual
