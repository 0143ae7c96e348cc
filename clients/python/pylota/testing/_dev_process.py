"""Runs `pylota-webhooks dev --json`, isolated from the developer's own settings, and reads its lines."""

from __future__ import annotations

import json
import logging
import os
import re
import shutil
import subprocess
import tempfile
import threading
from collections import deque
from pathlib import Path
from typing import IO, Any, Callable, Deque, Dict, List, Mapping, Optional, Sequence, Union

from .._generated.version import VERSION
from .._json import to_json
from ._event_rules import Json

Types = Union[str, "os.PathLike[str]", Mapping[str, Any], None]
Command = Union[str, "os.PathLike[str]", Sequence[str], None]

COMMAND = "pylota-webhooks"
NOT_INHERITED = re.compile("\ufeff?(PM_|PYLOTA_|OTEL_|DENO_KV_|DENO_DEPLOY|NODE_OPTIONS$)", re.IGNORECASE)
SETTINGS = {
    "PM_ENV": "test",
    "PM_PORT": "0",
    "PM_LOG": "warn",
    "PM_REQUESTS_PER_MINUTE": "0",
    "PM_TENANT_REQUESTS_PER_MINUTE": "0",
}
KEPT_LOG_LINES = 50
STOP_S = 2.0


class DevProcess:
    """A service that is ready. `changed` guards its attributes, and is notified of each line and of the end."""

    def __init__(
        self,
        types: Types,
        env: Optional[Mapping[str, str]],
        command: Command,
        timeout: float,
        parse_float: Callable[[str], Any],
    ) -> None:
        self.changed = threading.Condition()
        self.ready: Json = {}
        self.webhooks: Dict[str, Json] = {}
        self.log: Deque[str] = deque(maxlen=KEPT_LOG_LINES)
        self.has_ended = False
        self._parse_float = parse_float

        words = [*_words_of(command), "dev", "--json", "--watch-stdin"]
        inherited = {name: value for name, value in os.environ.items() if not NOT_INHERITED.match(name)}
        with tempfile.TemporaryDirectory(prefix="pylota-") as folder:
            if isinstance(types, Mapping):
                file = Path(folder, "types.json")
                file.write_text(to_json(types), encoding="utf-8")
                words += ["--types", str(file)]
            elif types is not None:
                words += ["--types", os.path.abspath(types)]
            self._start(words, {**inherited, **SETTINGS, **(env or {})}, timeout)

    def _start(self, words: List[str], env: Dict[str, str], timeout: float) -> None:
        pipe = subprocess.PIPE
        try:
            child = self._child = subprocess.Popen(words, env=env, stdin=pipe, stdout=pipe, stderr=pipe)
        except OSError as error:
            raise RuntimeError(f"Cannot start the service: {error}.") from None
        streams = child.stdout, child.stderr
        self._readers = [threading.Thread(target=self._read, args=[one], daemon=True) for one in streams]
        for reader in self._readers:
            reader.start()
        try:
            with self.changed:
                in_time = self.changed.wait_for(lambda: bool(self.ready) or self.has_ended, timeout)
        except BaseException:
            self.stop()
            raise
        if in_time and self.ready:
            # Not `warnings.warn`, which under `-W error` would fail every start with a file that has endpoints.
            for warning in self.ready.get("warnings", []):
                logging.getLogger("pylota").warning("start_service(): %s %s.", warning["path"], warning["message"])
            return
        self.stop()
        why = f"{words[0]} exited with {child.returncode}" if in_time else f"it was not ready within {timeout} s"
        raise RuntimeError("\n".join([f"Cannot start the service: {why}.", *self.log]))

    def stop(self) -> None:
        assert self._child.stdin is not None
        self._child.stdin.close()
        try:
            self._child.wait(STOP_S)
        except subprocess.TimeoutExpired:
            self._child.kill()
            self._child.wait()
        for reader in self._readers:
            reader.join(STOP_S)

    def _read(self, stream: IO[bytes]) -> None:
        with stream:
            for line in stream:
                with self.changed:
                    self._take(line.decode(errors="replace").rstrip())
                    self.changed.notify_all()
        with self.changed:
            self.has_ended |= stream is self._child.stdout
            self.changed.notify_all()

    def _take(self, text: str) -> None:
        try:
            line = json.loads(text, parse_float=self._parse_float)
            if line.get("event") == "ready":
                self.ready = line
            elif line.get("event") == "webhook":
                # Delivery is at least once, so a repeated id is dropped.
                self.webhooks.setdefault(line["webhook"]["id"], {**line["webhook"], "tenant": line["tenant"]})
            else:
                self.log.extend(filter(None, [line["error"]["message"], line["error"]["fix"]]))
        except (ValueError, KeyError, TypeError, AttributeError):
            self.log.append(text)


def _words_of(command: Command) -> List[str]:
    if isinstance(command, (str, os.PathLike)):
        return [os.fspath(command)]
    if command is not None:
        return list(command)
    folders = [str(folder / "node_modules" / ".bin") for folder in (Path.cwd(), *Path.cwd().parents)]
    found = shutil.which(COMMAND, path=os.pathsep.join(folders + os.get_exec_path()))
    if found is None:
        raise RuntimeError(
            f"Cannot start the service: {COMMAND} is neither in node_modules/.bin nor on the PATH. Install the "
            f'release\'s file with "npm install --save-dev ./{COMMAND}-{VERSION}.tgz", or pass its path as command.'
        )
    return [found]
