from decimal import Decimal

from shop import URL, Order, pay
from sqlalchemy import create_engine
from sqlalchemy.orm import sessionmaker

Session = sessionmaker(create_engine(URL))

with Session.begin() as session:
    session.add(Order(id=1001, customer="customer_42", amount=Decimal("42.50")))
    session.add(Order(id=1002, customer="customer_42", amount=Decimal("99.00")))

with Session.begin() as session:
    pay(session, 1001)

# An error undoes both: order 1002 stays open and has no event.
try:
    with Session.begin() as session:
        pay(session, 1002)
        raise RuntimeError("out of stock")
except RuntimeError as error:
    print(error)
