"""`python compare_types.py MODE RELEASED CURRENT …` does for Python modules what `compare_types.mjs` does."""

import inspect
import json
import re
import sys
import types
from collections import ChainMap
from importlib import import_module
from typing import Any, ForwardRef, Literal, NoReturn, TypeVar, Union, get_args, get_origin, is_protocol, is_typeddict
from typing import NotRequired, get_protocol_members

MODE, *MODULES = sys.argv[1:]
compared: dict[object, list[str]] = {}
Scopes = tuple[str, str]
"""The modules in which the released and the current annotation are written."""


def members_of(hint: Any, scope: str) -> list[Any]:
    if isinstance(hint, ForwardRef):
        return members_of(hint.__forward_arg__, hint.__forward_module__ or scope)
    if isinstance(hint, str):
        # An imported alias may quote a module that this one does not import.
        return members_of(eval(hint, {}, ChainMap(vars(sys.modules[scope]), sys.modules)), scope)
    if get_origin(hint) in (Union, types.UnionType, NotRequired):
        return [member for part in get_args(hint) for member in members_of(part, scope)]
    if get_origin(hint) is Literal:
        return [Literal[value] for value in get_args(hint)]
    if isinstance(hint, (TypeVar, list, types.EllipsisType)) or hint is inspect.Parameter.empty:
        return [Any]
    return [] if hint is NoReturn else [type(None) if hint is None else hint]


def fits(source: Any, target: Any, use: str) -> bool:
    """Compares the classes, without their fields and type arguments."""
    if Any in (source, target) or target is object:
        return MODE == "additive" or source is target
    if is_typeddict(source) or is_typeddict(target):
        return is_typeddict(source) and is_typeddict(target)
    given, wanted = get_origin(source) or source, get_origin(target) or target
    if given is Literal:
        may_grow = MODE == "additive" and use == "read" and wanted is Literal
        return may_grow or target in (source, type(get_args(source)[0]))
    if wanted is Literal or given.__name__ == wanted.__name__:
        return wanted is not Literal
    if is_protocol(wanted):
        return all(hasattr(given, name) for name in get_protocol_members(wanted))
    return issubclass(given, wanted) or (given, wanted) == (int, float)


def compare(released: Any, current: Any, scopes: Scopes, use: str, path: str) -> list[str]:
    step = -1 if use == "read" else 1
    sources, targets = (members_of(released, scopes[0]), members_of(current, scopes[1]))[::step]
    breaks = []
    for i, source in enumerate(sources):
        pairs = [(source, target)[::step] for target in targets[i:] + targets[:i] if fits(source, target, use)]
        if pairs and not compare_parts(*pairs[0], scopes, use, path):
            continue
        fault = f"{path} {'may now be' if use == 'read' else 'no longer accepts'} {source.__name__}"
        breaks += min((compare_parts(*pair, scopes, use, path) for pair in pairs), key=len, default=[fault])
    return list(dict.fromkeys(breaks))


def compare_parts(released: Any, current: Any, scopes: Scopes, use: str, path: str) -> list[str]:
    key = released, current, use, scopes
    if compared.get(key) == [] or (key in compared and is_typeddict(released)):
        return compared[key]
    compared[key], breaks = [], []  # A type that contains itself finds the empty list.
    if is_typeddict(released) and is_typeddict(current):
        before, after = released.__annotations__, current.__annotations__
        scopes = released.__module__, current.__module__
        for name in {**before, **after}:
            at, was_required, is_required = f"{path}.{name}", name in released.__required_keys__, name in current.__required_keys__
            if name not in after:
                breaks.append(f"{at} is gone")
            elif name not in before:
                breaks += [f"{at} is new"] if MODE == "exact" or (use == "pass" and is_required) else []
            elif was_required != is_required and was_required == (use == "read"):
                breaks.append(f"{at} is now {'required' if is_required else 'optional'}")
            else:
                breaks += compare(before[name], after[name], scopes, use, at)
    elif Literal not in (get_origin(released), get_origin(current)):
        for pair in zip(get_args(released), get_args(current)):
            breaks += compare(*pair, scopes, use, path)
    compared[key] = breaks
    return breaks


def compare_calls(released: Any, current: Any, path: str) -> list[str]:
    before, after = inspect.signature(released), inspect.signature(current)
    scopes, names = (released.__module__, current.__module__), list(after.parameters)
    breaks = compare(before.return_annotation, after.return_annotation, scopes, "read", f"{path}()")
    for i, (name, old) in enumerate(before.parameters.items()):
        new = after.parameters.get(name)
        if new is None or (old.kind is old.POSITIONAL_OR_KEYWORD and (new.kind, names.index(name)) != (old.kind, i)):
            breaks.append(f"{path}({name}) is gone or has moved")
        else:
            breaks += compare(old.annotation, new.annotation, scopes, "pass", f"{path}({name})")
    return breaks + [f"{path}({name}) is now required" for name in required(after) - required(before)]


def required(signature: inspect.Signature) -> set[str]:
    return {name for name, one in signature.parameters.items() if one.default is one.empty and "*" != str(one)[0]}


def compare_values(released: Any, current: Any, path: str) -> list[str]:
    if inspect.isfunction(released) or inspect.ismethod(released):
        return compare_calls(released, current, path)
    if not getattr(released, "__module__", "").startswith("released"):
        return []
    if path in ("Pylota", "AsyncPylota"):  # Only an instance has the groups of routes.
        released, current = (client("pmk_test_key", url="http://127.0.0.1") for client in (released, current))
    breaks = []
    for name in dir(released):
        if not name.startswith("_") or re.fullmatch("__(init|a?iter|a?enter|a?exit)__", name):
            at = f"{path}.{name}"
            breaks += compare_values(getattr(released, name), getattr(current, name), at) if hasattr(current, name) else [f"{at} is gone"]
    return breaks


def main() -> None:
    exports, breaks = [], []
    for pair, scopes in enumerate(zip(MODULES[::2], MODULES[1::2])):
        released, current = map(import_module, scopes)
        defined = re.findall(r"^(?:class |def )?([A-Za-z]\w*)(?:\(| = )", inspect.getsource(released), re.M)
        for name in getattr(released, "__all__", defined):
            before, after = getattr(released, name), getattr(current, name, None)
            is_own = getattr(before, "__module__", "").startswith("released") and not is_protocol(before)
            kind = "object" if is_typeddict(before) else "value" if is_own else "alias"
            exports.append({"pair": pair, "name": name, "kind": kind, "typeArguments": 0})
            if not hasattr(current, name):
                breaks.append(f"{name} is gone")
            elif kind == "value":
                breaks += compare_values(before, after, name)
            elif kind == "object" and not is_typeddict(after):
                breaks.append(f"{name} can no longer be called or subclassed")
            else:
                breaks += compare(before, after, scopes, "read", name) + compare(before, after, scopes, "construct", name)
    print(json.dumps({"exports": exports, "breaks": list(dict.fromkeys(breaks))}))


main()
