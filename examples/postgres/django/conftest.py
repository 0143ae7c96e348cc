import pytest
from django.db import connection
from pylota.testing import Outbox


@pytest.fixture(scope="session")
def django_db_setup(django_db_setup, django_db_blocker):
    """With --no-migrations, nothing else installs the outbox."""
    if connection.vendor == "postgresql":
        with django_db_blocker.unblock():
            Outbox(connection).install()


@pytest.fixture
def outbox(db):
    """An empty outbox, also after a test that committed events."""
    outbox = Outbox(connection)
    outbox.clear()
    return outbox
