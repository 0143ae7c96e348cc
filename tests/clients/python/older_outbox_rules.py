"""`emit` and `Outbox` with Debian's older Django, SQLAlchemy and Alembic, on psycopg 2."""

import os
import runpy
import unittest

import django
from alembic.migration import MigrationContext
from alembic.operations import Operations
from django.conf import settings
from django.db import connection, transaction
from pylota import PylotaError, emit
from pylota.testing import Outbox
from sqlalchemy import __version__, create_engine
from sqlalchemy.orm import Session

EVENT = {"tenant": "customer_42", "type": "order.paid", "data": {"share": "100%"}, "channels": ["eu"]}
engine = create_engine("postgresql+psycopg2://")
settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}})
django.setup()


class Older(unittest.TestCase):
    def setUp(self):
        with engine.begin() as db:
            db.exec_driver_sql("drop schema if exists pylota cascade")

    def test_django(self):
        Outbox(connection).install()
        with self.assertRaisesRegex(PylotaError, "not in a transaction"):
            emit(connection, **EVENT)
        with transaction.atomic():
            emit(connection, **EVENT)
        self.assertEqual(Outbox(connection).events(), [EVENT])

    def test_sqlalchemy(self):
        with Session(engine) as session:
            Outbox(session).install()
            emit(session, **EVENT)
            session.commit()
        with engine.connect() as db:
            if __version__.startswith("1."):  # it would commit an update by itself, and roll the event back
                with self.assertRaisesRegex(PylotaError, "not in a transaction"):
                    emit(db, **EVENT)
            self.assertEqual(Outbox(db).events(), [EVENT])

    def test_alembic(self):
        with engine.begin() as db, Operations.context(MigrationContext.configure(db)):
            runpy.run_path(os.environ["ALEMBIC_MIGRATION"])["upgrade"]()
            emit(db, **EVENT)
            self.assertEqual(Outbox(db).events(), [EVENT])
