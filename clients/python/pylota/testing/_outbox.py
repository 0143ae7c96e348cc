"""The PostgreSQL outbox in an application's tests, without a relay."""

from __future__ import annotations

import json
import re
from decimal import Decimal
from typing import Any, Callable, List

from .._emit import connection_of, run_sql
from .._errors import PylotaError
from .._generated.outbox_sql import INSTALL_SQL
from ._dev_process import Command, Types
from ._event_rules import Json
from ._service import start_service

VERSION_PATTERN = "outbox_version constant int := ([0-9]+)"
INSTALL = f"""do $install$ begin
  perform pg_advisory_xact_lock(hashtext('pylota.install'));
  if not exists (
    select from pg_proc p join pg_namespace n on n.oid = p.pronamespace and n.nspname = 'pylota'
      where substring(p.prosrc from '{VERSION_PATTERN}')::int >= {re.findall(VERSION_PATTERN, INSTALL_SQL)[0]}
  ) then {INSTALL_SQL} end if;
end $install$"""
# PostgreSQL refuses `truncate` in a transaction that has emitted.
CLEAR = "do $$ begin delete from pylota.outbox; delete from pylota.commits; delete from pylota.relayed; end $$"
ARE_ALLOWED = """select has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, 'select')
    and (c.relname = 'service' or has_table_privilege(c.oid, :privilege))
  from pg_class c join pg_namespace n on n.oid = c.relnamespace and n.nspname = 'pylota'
  where c.relname in ('outbox', 'service') or :privilege = 'delete' and c.relname in ('commits', 'relayed')"""


class Outbox:
    """`db` is what `pylota.emit` takes. Each method runs in the open transaction of `db`, and never commits it.

    With `types`, each call of `events` starts a throwaway service, which checks the events as production would.
    `types` and `command` are as in `start_service`.
    """

    def __init__(
        self, db: object, *, types: Types = None, command: Command = None, parse_float: Callable[[str], Any] = float
    ) -> None:
        self._db, self._types, self._command, self._parse_float = db, types, command, parse_float

    def install(self) -> None:
        """Installs the outbox, unless the database has this version or a newer one."""
        run_sql(connection_of(self._db, "install the outbox"), INSTALL)

    def events(self) -> List[Json]:
        """The waiting events, in the order of emission and in the shape of `Recorder.sent`.

        Raises BatchError if a service with the option `types` rejects one.
        """
        db = self._checked("read the outbox", "select")
        rows = run_sql(db, "select row_to_json(o)::text from pylota.outbox o order by place")
        if self._types is not None and rows:
            self._validate([_event(json.loads(row, parse_float=Decimal)) for row in rows])
        return [_event(json.loads(row, parse_float=self._parse_float)) for row in rows]

    def clear(self) -> None:
        """Deletes the waiting events, and the copies of relayed ones."""
        run_sql(self._checked("clear the outbox", "delete"), CLEAR)

    def _validate(self, events: List[Any]) -> None:
        for event in events:
            # That service has no tenant with a given `ten_…` id, but creates one for any other name.
            event["tenant"] = re.sub("^ten_", "tenant_", event["tenant"])
        with start_service(types=self._types, command=self._command) as service:
            service.hooks.send_batch(events)

    def _checked(self, action: str, privilege: str) -> Any:
        db = connection_of(self._db, action)
        if not (allowed := run_sql(db, ARE_ALLOWED, {"privilege": privilege})):
            fix = "Run your migrations on this database, or call install() and commit."
            raise PylotaError("no_outbox", f"Cannot {action}: it is not installed.", fix)
        if not all(allowed):
            fix = "Connect as its owner, or grant usage on the schema pylota, and select and delete on its tables."
            raise PylotaError("permission_denied", f"Cannot {action}: this role lacks a grant.", fix)
        if run_sql(db, "select 1 from pylota.service"):
            fix = "Give the tests a database of their own. If the relay is gone, run `pylota-webhooks outbox release`."
            raise PylotaError("outbox_relayed", f"Cannot {action}: a relay serves this database.", fix)
        return db


def _event(row: Json) -> Json:
    """With `order.paid +extras channels:eu,us` as its type, a row's data is `[data, headers, versions, priority]`."""
    head, _, channels = row["type"].partition(" channels:")
    event = {field: row[field] for field in ("tenant", "owner", "event_id", "data")}
    event.update(type=head.removesuffix(" +extras"), channels=channels.split(",") if channels else None)
    if head.endswith(" +extras") and isinstance(row["data"], list):
        event.update(zip(("data", "headers", "versions", "priority"), row["data"]))
    return {field: value for field, value in event.items() if value is not None}
