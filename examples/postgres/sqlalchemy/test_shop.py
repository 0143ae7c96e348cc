from decimal import Decimal

import pytest
from pylota.testing import Outbox
from shop import URL, Base, Order, pay
from sqlalchemy import create_engine
from sqlalchemy.orm import Session


@pytest.fixture(scope="session")
def engine():
    engine = create_engine(URL)
    with engine.begin() as connection:
        Base.metadata.create_all(connection)
        Outbox(connection).install()  # create_all runs no migration
    yield engine
    engine.dispose()


@pytest.fixture
def session(engine):
    """Its commits are savepoints of a transaction that is rolled back after the test, with the events."""
    with engine.connect() as connection:
        connection.begin()
        with Session(connection, join_transaction_mode="create_savepoint") as session:
            session.add(Order(id=1, customer="customer_42", amount=Decimal("42.50")))
            session.commit()
            yield session


def test_a_payment_emits_its_event(session):
    pay(session, 1)
    session.commit()
    data = {"order_id": 1, "amount": 42.5}
    assert Outbox(session).events() == [
        {"tenant": "customer_42", "owner": "order-1", "type": "order.paid", "data": data}
    ]


def test_a_payment_that_is_rolled_back_has_no_event(session):
    pay(session, 1)
    session.rollback()
    assert Outbox(session).events() == []
