from decimal import Decimal

from django.db import transaction
from shop.models import Order

first = Order.objects.create(id=1001, customer="customer_42", amount=Decimal("42.50"))
second = Order.objects.create(id=1002, customer="customer_42", amount=Decimal("99.00"))
first.pay()

# An error undoes both: order 1002 stays open and has no event.
try:
    with transaction.atomic():
        second.pay()
        raise RuntimeError("out of stock")
except RuntimeError as error:
    print(error)
