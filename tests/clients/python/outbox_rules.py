"""`emit` and the test kit's `Outbox` on a real PostgreSQL, which the PG* variables name."""

import asyncio
import contextlib
import enum
import itertools
import json
import os
import sqlite3
import threading
import unittest
from datetime import datetime, timezone
from decimal import Decimal
from pathlib import Path
from uuid import UUID

import asyncpg
import django
import psycopg
import psycopg2
import psycopg2.extras
import sqlalchemy
from django.conf import settings
from django.db import connection, connections, transaction
from psycopg.rows import dict_row, scalar_row
from pylota import BatchError, PylotaError, emit
from pylota._generated.outbox_sql import INSTALL_SQL
from pylota.testing import Outbox, Recorder
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session, scoped_session, sessionmaker

POSTGRES = {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}
SQLITE = {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}
settings.configure(DATABASES={"default": POSTGRES, "other": {**POSTGRES}, "laptop": SQLITE})
django.setup()

EVENT = {"tenant": "customer_42", "type": "order.paid", "data": {"note": "100% :paid %s %(a)s \\ 'é'"}}


class Name(enum.Enum):
    PAID = "order.paid"
    LOW = "low"


class Rollback(Exception):
    pass


def engine(driver, **options):
    return sqlalchemy.create_engine(f"postgresql+{driver}://", poolclass=sqlalchemy.NullPool, **options)


@contextlib.contextmanager
def in_django():
    with transaction.atomic():
        yield connection


@contextlib.contextmanager
def in_psycopg_autocommit():
    with psycopg.connect(autocommit=True) as db, db.transaction():
        yield db


@contextlib.contextmanager
def in_psycopg_pipeline():
    with psycopg.connect() as db, db.pipeline():
        db.execute("select 1")
        yield db


@contextlib.contextmanager
def in_psycopg(**options):
    with psycopg.connect(**options) as db:
        db.execute("select 1")  # stands for the application's change, which begins the transaction
        yield db


@contextlib.contextmanager
def in_psycopg_autocommit_pipeline():
    with psycopg.connect(autocommit=True) as db, db.pipeline(), db.transaction():
        yield db


@contextlib.contextmanager
def in_psycopg2(autocommit=False, **options):
    with contextlib.closing(psycopg2.connect("", **options)) as db:
        db.autocommit = autocommit
        with db:
            yield db


@contextlib.contextmanager
def in_scoped_session():
    session = scoped_session(sessionmaker(engine("psycopg")))
    with session.begin():
        yield session


def cursor_of(begin):
    @contextlib.contextmanager
    def in_cursor():
        with begin() as db, db.cursor() as cursor:
            yield cursor

    return in_cursor


# Each gives a `db` in a transaction that has written nothing yet.
TRANSACTIONS = {
    "Django": in_django,
    "Django's cursor": cursor_of(in_django),
    "psycopg": in_psycopg,
    "psycopg's cursor": cursor_of(in_psycopg),
    "psycopg with dicts": lambda: in_psycopg(row_factory=dict_row),
    "psycopg with scalars": lambda: in_psycopg(row_factory=scalar_row, cursor_factory=psycopg.ClientCursor),
    "psycopg in autocommit": in_psycopg_autocommit,
    "psycopg in a pipeline": in_psycopg_pipeline,
    "psycopg in a pipeline with autocommit": in_psycopg_autocommit_pipeline,
    "psycopg2": in_psycopg2,
    "psycopg2's cursor": cursor_of(in_psycopg2),
    "psycopg2 with dicts": lambda: in_psycopg2(cursor_factory=psycopg2.extras.RealDictCursor),
    "psycopg2 in autocommit": lambda: in_psycopg2(autocommit=True),
    "Session on psycopg": sessionmaker(engine("psycopg")).begin,
    "Session on psycopg2": sessionmaker(engine("psycopg2")).begin,
    "scoped_session": in_scoped_session,
    "Connection on psycopg": engine("psycopg").begin,
    "Connection on psycopg2": engine("psycopg2").begin,
}


class OnPostgres(unittest.TestCase):
    def setUp(self):
        self.admin = self.enterContext(psycopg.connect(autocommit=True))
        self.outbox = Outbox(self.admin)
        self.outbox.install()
        self.admin.execute("truncate pylota.outbox, pylota.commits, pylota.relayed, pylota.service")

    def uninstall(self):
        self.admin.execute("drop schema pylota cascade")

    def value(self, sql):
        return self.admin.execute(sql).fetchone()[0]

    @contextlib.contextmanager
    def refused(self, code, text):
        with self.assertRaisesRegex(PylotaError, text) as caught:
            yield
        self.assertEqual(caught.exception.code, code)


class Emit(OnPostgres):
    def test_an_event_exists_if_and_only_if_its_transaction_commits(self):
        for name, begin in TRANSACTIONS.items():
            with self.subTest(name):
                self.outbox.clear()
                with self.assertRaises(Rollback), begin() as db:
                    emit(db, **EVENT, owner="undone")
                    raise Rollback
                with begin() as db:
                    id = emit(db, **EVENT, channels=["eu"])
                    self.assertEqual(self.outbox.events(), [])
                self.assertEqual(self.outbox.events(), [{**EVENT, "channels": ["eu"]}])
                self.assertEqual(id, self.value("select id::text from pylota.outbox"))

    def test_outside_a_transaction_it_is_refused(self):
        legacy = self.enterContext(contextlib.closing(psycopg2.connect("")))
        legacy.autocommit = True
        self.enterContext(transaction.atomic(using="other"))
        outside = [connection, connection.cursor(), self.admin, self.admin.cursor(), legacy]
        for driver in ("psycopg", "psycopg2"):
            automatic = engine(driver, isolation_level="AUTOCOMMIT")
            outside += [self.enterContext(automatic.begin()), self.enterContext(Session(automatic))]
        for db in outside:
            with self.subTest(db), self.refused("no_transaction", "Cannot emit the event: .* not in a transaction"):
                emit(db, **EVENT)
        self.assertEqual(self.outbox.events(), [])

    def test_after_the_commit_it_is_refused_and_begins_no_transaction(self):
        legacy = self.enterContext(contextlib.closing(psycopg2.connect("")))
        modern, piped = self.enterContext(psycopg.connect()), self.enterContext(psycopg.connect())
        self.enterContext(piped.pipeline())
        connections = [(db, db.cursor().execute) for db in (legacy, modern, piped)]
        for driver in ("psycopg", "psycopg2"):
            sessions = sessionmaker(engine(driver))
            for db in (sessions(), scoped_session(sessions), engine(driver).connect()):
                self.addCleanup(db.close)
                connections.append((db, lambda sql, db=db: db.execute(sqlalchemy.text(sql))))
        for db, execute in connections:
            with self.subTest(db):
                self.outbox.clear()
                execute("select 1")
                emit(db, **EVENT)
                db.commit()
                for _ in range(2):
                    with self.refused("no_transaction", "before its commit"):
                        emit(db, **EVENT, owner="late")
                db.commit()
                self.assertEqual(self.outbox.events(), [EVENT])

    def test_django_without_autocommit_needs_an_open_transaction_too(self):
        transaction.set_autocommit(False)
        self.addCleanup(transaction.set_autocommit, True)
        self.addCleanup(transaction.rollback)
        connection.cursor().execute("select 1")
        emit(connection, **EVENT)
        transaction.commit()
        with self.refused("no_transaction", "before its commit"):
            emit(connection, **EVENT)
        self.assertEqual(self.outbox.events(), [EVENT])

    def test_a_pipeline_in_autocommit_is_no_transaction(self):
        with psycopg.connect(autocommit=True) as db, db.pipeline():
            db.execute("select 1")
            with self.refused("no_transaction", "not in a transaction"):
                emit(db, **EVENT)
        self.assertEqual(self.outbox.events(), [])

    def test_data_that_is_too_deep_is_refused_and_the_transaction_goes_on(self):
        data = {"text": '"' + "[" * 70}
        for _ in range(60):
            data = {"a": data}
        with in_psycopg() as db:
            self.assertRaisesRegex(ValueError, "data is nested deeper than 61", emit, db, **{**EVENT, "data": {"a": data}})
            self.assertRaisesRegex(ValueError, "versions is nested", emit, db, **EVENT, versions={"v1": data})
            emit(db, **{**EVENT, "data": data})
        self.assertEqual([event["data"] for event in self.outbox.events()], [data])

    def test_a_cursor_keeps_its_rows(self):
        with psycopg.connect() as db:
            cursor = db.execute("select generate_series(1, 3)")
            for (id,) in cursor:
                emit(cursor, **EVENT, owner=id)
        self.assertEqual([event["owner"] for event in self.outbox.events()], ["1", "2", "3"])

    def test_every_combination_of_options_reads_as_in_the_recorder(self):
        data = {
            "amount": Decimal("42.50"),
            "at": datetime(2026, 4, 1, tzinfo=timezone.utc),
            "tags": {"b", "a"},
            "n": None,
        }
        options = {
            "owner": 1001,
            "event_id": UUID(int=1),
            "channels": {7, "eu"},
            "headers": {"X-Shop": UUID(int=2)},
            "versions": {"2026-04": {"total": Decimal("1.10")}},
            "priority": Name.LOW,
        }
        choices = [names for size in range(7) for names in itertools.combinations(options, size)]
        events = [
            dict({n: options[n] for n in names}, tenant=i, type=Name.PAID, data=data) for i, names in enumerate(choices)
        ]
        recorder = Recorder(parse_float=str)
        for event in events:
            recorder.hooks.send(**event)
        for name in ("Django", "psycopg", "psycopg2", "Session on psycopg"):
            with self.subTest(name), TRANSACTIONS[name]() as db:
                outbox = Outbox(db, parse_float=str)
                outbox.clear()
                for event in events:
                    emit(db, **event)
                self.assertEqual(outbox.events(), recorder.sent)
                self.assertEqual(outbox.events()[0]["data"]["amount"], "42.50")

    def test_a_value_is_not_respelled(self):
        slips = [
            ({"owner": 1.5}, "owner is not text or an id"),
            ({"tenant": True}, "tenant is not text or an id"),
            ({"event_id": ["a"]}, "event_id is not text or an id"),
            ({"channels": "{eu}"}, "channels is not a list of ids"),
            ({"channels": [["eu"]]}, "channels is not a list of ids"),
            ({"data": {"file": b"x"}}, "Cannot write data.file as JSON"),
            ({"data": "{}"}, "data: it is JSON text"),
        ]
        with in_psycopg() as db:
            for slip, text in slips:
                with self.subTest(slip), self.assertRaisesRegex(TypeError, text):
                    emit(db, **{**EVENT, **slip})
            with self.assertRaisesRegex(psycopg.DataError, "its data is not a JSON object"):
                emit(db, **{**EVENT, "data": []})

    def test_what_is_no_connection_to_postgresql_is_named(self):
        calls = [
            lambda db: emit(db, **EVENT),
            *(lambda db, m=m: m(Outbox(db)) for m in (Outbox.install, Outbox.events, Outbox.clear)),
        ]
        file = self.enterContext(contextlib.closing(sqlite3.connect(":memory:")))
        for call in calls:
            for db in (connections["laptop"], self.enterContext(sessionmaker(sqlalchemy.create_engine("sqlite://")).begin())):
                with self.refused("not_postgresql", "the database is sqlite"):
                    call(db)
            for db in (
                engine("psycopg"),
                create_async_engine("postgresql+asyncpg://"),
                file,
                file.cursor(),
                None,
                "postgres://",
            ):
                with self.subTest(db), self.assertRaisesRegex(TypeError, "is not a connection to PostgreSQL. Pass"):
                    call(db)

    def test_an_asynchronous_connection_is_refused_and_run_sync_works(self):
        async def main(driver):
            pool = create_async_engine(f"postgresql+{driver}://", poolclass=sqlalchemy.NullPool)
            native = await (asyncpg.connect() if driver == "asyncpg" else psycopg.AsyncConnection.connect())
            async with AsyncSession(pool) as session, pool.connect() as plain:
                for db in (session, plain, native):
                    with self.assertRaisesRegex(TypeError, "is asynchronous.*run_sync"):
                        emit(db, **EVENT)
                    with self.assertRaisesRegex(TypeError, "is asynchronous.*run_sync"):
                        Outbox(db).clear()
                await native.close()
                await session.run_sync(lambda db: Outbox(db).install())
                await session.run_sync(emit, **EVENT, owner=1, channels=[7], priority="low")
                await session.commit()
                with self.refused("no_transaction", "before its commit"):
                    await session.run_sync(emit, **EVENT)
                await plain.begin()
                await plain.run_sync(emit, **EVENT)
                self.assertEqual(len(await plain.run_sync(lambda db: Outbox(db).events())), 2)
                await plain.run_sync(lambda db: Outbox(db).clear())
                await plain.rollback()
                await plain.execution_options(isolation_level="AUTOCOMMIT")
                await plain.begin()
                with self.refused("no_transaction", "not in a transaction"):
                    await plain.run_sync(emit, **EVENT)

        for driver in ("asyncpg", "psycopg"):
            with self.subTest(driver):
                self.uninstall()
                asyncio.run(main(driver))
                self.assertEqual(self.outbox.events(), [{**EVENT, "owner": "1", "channels": ["7"], "priority": "low"}])


class Kit(OnPostgres):
    def test_it_installs_reads_and_clears_inside_one_transaction(self):
        for name, begin in TRANSACTIONS.items():
            with self.subTest(name):
                self.uninstall()
                with begin() as db:
                    outbox = Outbox(db)
                    outbox.install()
                    emit(db, **EVENT, owner="cleared")
                    outbox.install()
                    outbox.clear()
                    emit(db, **EVENT)
                    self.assertEqual(outbox.events(), [EVENT])
                self.assertEqual(self.outbox.events(), [EVENT])

    def test_with_types_events_fails_for_an_event_that_production_would_reject(self):
        types = {"order.paid": {"schema": {"properties": {"amount": {"type": "number", "minimum": 0}}}}}
        tenant = "ten_01K6H0Q2V9ZC3M5N7P9R1S3T5V"
        with in_psycopg() as db:
            outbox = Outbox(db, types=types, command=json.loads(os.environ["COMMAND"]), parse_float=str)
            emit(db, tenant=tenant, type="order.paid", data={"amount": Decimal("42.50")})
            self.assertEqual(outbox.events(), [{"tenant": tenant, "type": "order.paid", "data": {"amount": "42.50"}}])
            emit(db, tenant="a", type="order.paid", data={"amount": -1})
            self.assertRaisesRegex(BatchError, "index 1: .*amount", outbox.events)

    def test_clear_leaves_no_row_of_an_event(self):
        with in_psycopg() as db:
            emit(db, **EVENT)
        self.admin.execute(
            "insert into pylota.relayed (relayed_at, ordinal, service, receipt, tenant_id, id, tenant, type, data, created_at, size)"
            " select now(), 1, 's', 'r', 't', id, tenant, type, data, created_at, size from pylota.outbox"
        )
        self.outbox.clear()
        self.assertEqual(
            [self.value(f"select count(*) from pylota.{t}") for t in ("outbox", "commits", "relayed")], [0] * 3
        )

    def test_workers_may_install_at_once(self):
        self.uninstall()
        start, done = threading.Barrier(4, timeout=60), []

        def work():
            with psycopg.connect() as db:
                start.wait()
                Outbox(db).install()
            done.append(True)

        workers = [threading.Thread(target=work) for _ in range(4)]
        for worker in workers:
            worker.start()
        for worker in workers:
            worker.join(60)
        self.assertEqual((len(done), self.outbox.events()), (4, []))

    def test_install_keeps_a_newer_outbox(self):
        self.addCleanup(self.uninstall)
        self.admin.execute(INSTALL_SQL.replace("outbox_version constant int := ", "outbox_version constant int := 9"))
        self.outbox.install()
        self.assertEqual(
            self.value("select count(*) from pg_proc where prosrc ~ 'outbox_version constant int := 9'"), 1
        )

    def test_install_upgrades_an_older_outbox_and_keeps_its_events(self):
        files = sorted(Path(os.environ["RELEASED_OUTBOXES"]).glob("*.sql"))
        self.assertTrue(files)
        for file in files:
            with self.subTest(file.name):
                self.uninstall()
                self.admin.execute(file.read_text())
                with in_psycopg() as db:
                    emit(db, **EVENT, event_id=1)
                self.assertEqual(self.outbox.events(), [{**EVENT, "event_id": "1"}])
                self.outbox.install()
                with in_psycopg() as db:
                    emit(db, **EVENT, priority="low")
                self.assertEqual(self.outbox.events(), [{**EVENT, "event_id": "1"}, {**EVENT, "priority": "low"}])

    def test_a_database_that_a_relay_serves_is_left_alone(self):
        with in_psycopg() as db:
            emit(db, **EVENT)
        self.admin.execute("insert into pylota.service (id) values ('production')")
        for call in (self.outbox.events, self.outbox.clear):
            with self.refused("outbox_relayed", "a relay serves this database"):
                call()
        self.assertEqual(self.value("select count(*) from pylota.outbox"), 1)

    def test_a_missing_outbox_is_named_and_the_transaction_goes_on(self):
        self.uninstall()
        with psycopg.connect() as db:
            for call in (Outbox(db).events, Outbox(db).clear):
                with self.refused("no_outbox", "it is not installed"):
                    call()

    def test_each_missing_grant_is_named(self):
        with psycopg.connect() as db, db.transaction(force_rollback=True):
            outbox = Outbox(db)
            db.execute("create role shop")
            for grant, denied in [
                ("usage on schema pylota", [outbox.events, outbox.clear]),
                ("select on all tables in schema pylota", [outbox.events, outbox.clear]),
                ("delete on all tables in schema pylota", [outbox.clear]),
            ]:
                db.execute("set role shop")
                outbox.install()  # there is nothing to do, so it needs no grant
                for call in denied:
                    with self.refused("permission_denied", "this role lacks a grant"):
                        call()
                db.execute(f"reset role; grant {grant} to shop")
            db.execute("set role shop")
            outbox.clear()
            self.assertEqual(outbox.events(), [])


if __name__ == "__main__":
    unittest.main()
