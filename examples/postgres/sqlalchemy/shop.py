import json

from sqlalchemy import Column, Integer, Numeric, Text, create_engine, text
from sqlalchemy.orm import Session, declarative_base


def emit(session, tenant, owner, type, data):
    """Writes an event. It exists if and only if the session's transaction commits.

    With an AsyncSession, await the result.
    """
    # asyncpg converts no integer or UUID to text.
    tenant, owner = (id if id is None or isinstance(id, str) else str(id) for id in (tenant, owner))
    values = {"tenant": tenant, "owner": owner, "type": type, "data": json.dumps(data, default=str)}
    return session.execute(text("select pylota.emit(:tenant, :owner, :type, cast(:data as json))"), values)


class Order(declarative_base()):
    __tablename__ = "orders"
    id = Column(Integer, primary_key=True)
    customer = Column(Text)
    amount = Column(Numeric(10, 2))
    state = Column(Text)


def pay(session, id):
    order = session.get(Order, id)
    order.state = "paid"
    emit(session, order.customer, f"order-{id}", "order.paid", {"order_id": id, "amount": order.amount})


engine = create_engine("postgresql://")
with Session(engine) as session, session.begin():
    pay(session, 1001)

# An error undoes both: order 1002 stays open and has no event.
try:
    with Session(engine) as session, session.begin():
        pay(session, 1002)
        raise RuntimeError("out of stock")
except RuntimeError as error:
    print(error)
