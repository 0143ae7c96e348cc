from decimal import Decimal

from pylota import emit
from sqlalchemy import Numeric
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

URL = "postgresql+psycopg://"  # the rest comes from the PG* variables


class Base(DeclarativeBase):
    pass


class Order(Base):
    __tablename__ = "orders"
    id: Mapped[int] = mapped_column(primary_key=True)
    customer: Mapped[str]
    amount: Mapped[Decimal] = mapped_column(Numeric(10, 2))
    state: Mapped[str] = mapped_column(default="open")


def pay(session: Session, id: int) -> None:
    order = session.get_one(Order, id)
    order.state = "paid"
    data = {"order_id": id, "amount": order.amount}
    emit(session, tenant=order.customer, owner=f"order-{id}", type="order.paid", data=data)
