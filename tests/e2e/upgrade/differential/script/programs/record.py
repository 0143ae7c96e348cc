"""Writes the outcome of each call to `outcomes.jsonl`, with what the call printed or logged."""

import contextlib
import io
import json
import logging
import sys

open("outcomes.jsonl", "w").close()


class Printer(logging.Handler):
    def emit(self, entry):
        if entry.name.startswith("pylota"):
            print(f"{entry.levelname.lower()}: {entry.getMessage()}", file=sys.stderr)


logging.getLogger().addHandler(Printer())


def describe(error):
    return {**vars(error), "text": str(error), "instance_of": {cls.__name__: True for cls in type(error).__mro__}}


def record(call, work, kind="valid"):
    """`kind` is `valid`, `invalid` or `check`, as in `compare/outcome.ts`."""
    stdout, stderr, failed = io.StringIO(), io.StringIO(), False
    with contextlib.redirect_stdout(stdout), contextlib.redirect_stderr(stderr):
        try:
            result = work()
        except Exception as error:
            result, failed = describe(error), True
    streams = {"stdout": stdout.getvalue(), "stderr": stderr.getvalue()}
    outcome = {"call": call, "kind": kind, "failed": failed, "result": result, "streams": streams}
    with open("outcomes.jsonl", "a") as file:
        print(json.dumps(outcome, default=repr), file=file)
    return result
