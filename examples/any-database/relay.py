"""Sends the rows of webhook_outbox, and deletes each only after the service has accepted it."""

import os
import secrets
import sqlite3
import sys
import time
from urllib.parse import unquote, urlsplit

from pylota import BatchError, Pylota, PylotaError, RawJSON

BATCH_ROWS, POLL_S, OUTAGE_S, MAX_DELAY_S = 200, 0.5, 5, 3600


def connect(url):
    """Returns a function that runs one statement. `url` is mysql://…, or the path of an SQLite file."""
    if url.startswith("mysql://"):
        import pymysql

        parts = urlsplit(url)
        if parts.query:
            sys.exit("Cannot use the options in DATABASE_URL. Pass them to pymysql.connect instead.")
        # Without autocommit, every select would see the snapshot of the first.
        connection, mark = pymysql.connect(
            host=parts.hostname, port=parts.port or 3306, database=unquote(parts.path[1:]),
            user=unquote(parts.username or ""), password=unquote(parts.password or ""),
            charset="utf8mb4", autocommit=True,
        ), "%s"
    elif not os.path.exists(url):
        sys.exit("DATABASE_URL is neither mysql://… nor the path of an existing file.")
    else:
        connection, mark = sqlite3.connect(url, timeout=30, isolation_level=None), "?"
        connection.text_factory = lambda text: text.decode(errors="surrogateescape")  # fails one row, not all

    def query(sql, *values):
        cursor = connection.cursor()
        cursor.execute(sql.replace("?", mark), values)
        return [dict(zip((column[0] for column in cursor.description), row)) for row in cursor.fetchall()]

    return query


def send(hooks, rows):
    """Returns a result for each row. The client splits the rows into requests within the service's limits."""
    fields = ("event_id", "tenant", "owner", "type")
    try:
        return hooks.send_batch([{**{name: row[name] for name in fields}, "data": RawJSON(row["data"])} for row in rows])
    except BatchError as error:
        return error.results
    except (PylotaError, ValueError, RecursionError) as error:
        if isinstance(error, PylotaError) and error.status not in (400, 413):
            raise
        # One row may have spoilt the whole request, so each gets its own.
        if len(rows) == 1:
            return [{"error": {"message": str(error)}}]
        return [send(hooks, [row])[0] for row in rows]


def require_own_table(query, service):
    """Exits unless the table is this service's. The service is recorded in a row, so that every dump takes it along."""
    owners = {row["owner"] for row in query("select owner from webhook_outbox where retry_at = -1")}
    if others := owners - {service}:
        sys.exit(
            f"Cannot relay to {service}: the table holds events of {others.pop()}, as a copy does.\n"
            "To discard all its events: delete from webhook_outbox;\n"
            "To keep and send them: delete from webhook_outbox where retry_at = -1;"
        )
    if not owners:
        # With a random negative id, the row comes first in a dump, and fits into any other table.
        query(
            "insert into webhook_outbox (id, tenant, owner, type, data, retry_at) values (?, '', ?, '', '{}', -1)",
            -1 - secrets.randbelow(2**47), service,
        )


def relay(query, hooks):
    service = None
    while True:
        # No cursor: a row with a lower id may commit later.
        rows = query(
            f"select * from webhook_outbox where retry_at between 0 and ? order by retry_at, id limit {BATCH_ROWS}",
            int(time.time()),
        )
        try:
            service = service or hooks.service.get()["id"]
            require_own_table(query, service)  # after the read, in case a dump is being loaded
            if not rows:
                time.sleep(POLL_S)
                continue
            results = send(hooks, rows)
        except PylotaError as error:
            print(f"Cannot send: {error}", file=sys.stderr)
            time.sleep(OUTAGE_S)
            continue
        # One row at a time, because a statement that scans would wait for the application's open transactions.
        query("begin")
        for row, result in zip(rows, results):
            if "error" not in result:
                query("delete from webhook_outbox where event_id = ?", row["event_id"])
                continue
            message = result["error"]["message"]
            print(f"Rejected {row['event_id']}: {message}", file=sys.stderr)
            query(
                "update webhook_outbox set rejections = rejections + 1, retry_at = ?, error = ? where event_id = ?",
                int(time.time()) + min(2 ** (row["rejections"] + 1), MAX_DELAY_S), message[:1000], row["event_id"],
            )
        query("commit")


if __name__ == "__main__":
    relay(connect(os.environ["DATABASE_URL"]), Pylota(os.environ["PYLOTA_KEY"], url=os.environ["PYLOTA_URL"]))
