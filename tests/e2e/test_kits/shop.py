"""The code that the guide's tests are about."""

from pylota import Pylota


def pay(hooks: Pylota, order_id: str) -> None:
    hooks.send("acme", "order.paid", {"order_id": order_id})
