"""Writes an event to the PostgreSQL outbox, on the caller's connection of Django, SQLAlchemy or psycopg."""

from __future__ import annotations

import inspect
import json
import re
from typing import Any, List, Mapping, Optional
from uuid import UUID

from ._arguments import body_bytes
from ._errors import PylotaError
from .inputs import Id, Items, Text

SQL_TYPES = {"data": "json", "headers": "json", "versions": "json", "channels": "text[]"}
MAX_DATA_DEPTH = 61
"""A request of the relay may have 64 levels. Its body, its list and the event take three."""


def emit(
    db: object, *, tenant: Id, type: Text, data: Any, owner: Optional[Id] = None, event_id: Optional[Id] = None,
    channels: Optional[Items[Id]] = None, headers: Optional[Mapping[Any, Text]] = None,
    versions: Optional[Mapping[Any, Any]] = None, priority: Optional[Text] = None,
) -> str:
    """Writes an event that exists if and only if the transaction of `db` commits. Returns its UUID.

    `db` is Django's connection, a SQLAlchemy Session or Connection, or a psycopg connection or cursor. The rest is as
    in `Pylota.send`. Raises PylotaError unless a transaction is open already, and the driver's error for what the
    database refuses.
    """
    optional = dict(event_id=event_id, channels=channels, headers=headers, versions=versions, priority=priority)
    given = {name: value for name, value in optional.items() if value is not None}  # an older outbox lacks some
    values = {n: _parameter(n, v) for n, v in dict(given, tenant=tenant, owner=owner, type=type, data=data).items()}
    for name in ("data", "versions"):
        _check_depth(name, values.get(name))
    db = _transaction_of(db)
    arguments = (f"{name.replace('event_', '')} => cast(:{name} as {SQL_TYPES.get(name, 'text')})" for name in values)
    return str(UUID(run_sql(db, f"select cast(pylota.emit({', '.join(arguments)}) as text)", values)[0]))


def _parameter(name: str, value: object) -> object:
    """The field as `send` writes it, in the form that a driver takes for its SQL type."""
    text = body_bytes({name: value}, False).decode()[len(f'{{"{name}":') : -1]
    simple: Any = text if SQL_TYPES.get(name) == "json" else json.loads(text)
    texts: Any = simple if name == "channels" else [simple]
    if isinstance(texts, list) and all(one is None or isinstance(one, str) for one in texts):
        return simple
    wanted = "a list of ids" if name == "channels" else "text or an id"
    raise TypeError(f"Cannot emit the event: {name} is not {wanted}. An id is a str, int, UUID or enum member.")


def _check_depth(name: str, text: object) -> None:
    """An older outbox would take such an event, and its owner's later events would wait behind it."""
    depth = 0
    for token in re.findall(r'''"[^"\\]*(?:\\.[^"\\]*)*"|[\[\]{}]''', str(text)):
        depth += (token in ("[", "{")) - (token in ("]", "}"))
        if depth > MAX_DATA_DEPTH:
            raise ValueError(f"Cannot emit the event: {name} is nested deeper than {MAX_DATA_DEPTH} levels. Flatten it.")


def connection_of(db: Any, action: str) -> Any:
    """The connection of a Session or cursor, or `db` itself. `action` completes "Cannot …" in an error."""
    refusal = f"Cannot {action}: {type(db).__module__}.{type(db).__name__} is"
    if inspect.iscoroutinefunction(getattr(db, "execute", None)):
        raise TypeError(f"{refusal} asynchronous. With SQLAlchemy, use `await db.run_sync(…)`. Otherwise, write SQL.")
    if hasattr(db, "get_bind"):
        db = db.connection()
    elif hasattr(db, "fetchall"):
        db = getattr(db, "db", None) or db.connection  # the first: only Django's own connection knows of `atomic`
    vendor = db.dialect.name if hasattr(db, "exec_driver_sql") else getattr(db, "vendor", None)
    if vendor == "postgresql" or hasattr(getattr(db, "info", None), "transaction_status"):
        return db
    if vendor is not None:
        raise PylotaError("not_postgresql", f"Cannot {action}: the database is {vendor}.", "Use PostgreSQL.")
    fix = "Pass Django's connection, a SQLAlchemy Session or Connection, or a psycopg connection or cursor."
    raise TypeError(f"{refusal} not a connection to PostgreSQL. {fix}")


def _transaction_of(db: Any) -> Any:
    """The connection of `db`, if its transaction is open already.

    SQLAlchemy and psycopg begin a transaction with any statement. If `emit` began one after the application's commit,
    nobody would commit it.
    """
    session = db() if hasattr(db, "session_factory") else db  # a `scoped_session` lacks `in_transaction`
    # Asking a Session for its connection would begin a transaction.
    is_session = hasattr(session, "get_bind") and not hasattr(session, "run_sync")
    if not is_session or session.in_transaction():
        connection = connection_of(db, "emit the event")
        if _in_transaction(connection):
            return connection
    raise PylotaError(
        "no_transaction",
        "Cannot emit the event: the connection is not in a transaction.",
        "Emit after your change and before its commit. To emit first, begin a transaction: atomic() with this "
        "connection's alias in Django, begin() in SQLAlchemy, or transaction() in psycopg.",
    )


def _in_transaction(db: Any) -> bool:
    if hasattr(db, "exec_driver_sql"):  # SQLAlchemy
        return bool(db.in_transaction()) and not db.connection.dbapi_connection.autocommit
    if hasattr(db, "vendor"):  # Django
        return bool(db.in_atomic_block) or (not db.get_autocommit() and _in_transaction(db.connection))
    if not hasattr(db, "pgconn"):
        return bool(db.info.transaction_status) or _is_entered(db)
    if db.pgconn.pipeline_status:
        with db.pipeline():  # the status says nothing about a transaction until the pipeline is synchronized
            pass
    return bool(db.info.transaction_status)


def _is_entered(db: Any) -> bool:
    """Whether an idle connection of psycopg2 is in its `with` block, which shows only in that it refuses another."""
    try:
        with db:
            return False
    except db.ProgrammingError:
        return True


def run_sql(db: Any, sql: str, values: Optional[Mapping[str, object]] = None) -> List[Any]:
    """Returns the first column. Without `values`, neither `:name` nor `%` in `sql` is a placeholder."""
    if hasattr(db, "exec_driver_sql"):
        if values is not None:
            return list(db.scalars(__import__("sqlalchemy").text(sql), values))
        result = db.exec_driver_sql(sql, execution_options={"no_parameters": True})
        return list(result.scalars()) if result.returns_rows else []
    with db.cursor(row_factory=lambda _: tuple) if hasattr(db, "row_factory") else db.cursor() as cursor:
        cursor.execute(sql if values is None else re.sub(r":(\w+)", r"%(\1)s", sql), values)
        rows: List[Any] = cursor.fetchall() if sql.startswith("select") else []
    return [next(iter(row.values() if hasattr(row, "values") else row)) for row in rows]
