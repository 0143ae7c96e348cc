from decimal import Decimal

from django.db import connection, transaction
from django.test import TestCase, TransactionTestCase
from pylota.testing import Outbox

from .models import Order

outbox = Outbox(connection)


def new_order():
    return Order.objects.create(customer="customer_42", amount=Decimal("42.50"))


class Payments(TestCase):
    def test_a_payment_emits_its_event(self):
        order = new_order()
        order.pay()
        data = {"order_id": order.id, "amount": 42.5}
        event = {"tenant": "customer_42", "owner": f"order-{order.id}", "type": "order.paid", "data": data}
        self.assertEqual(outbox.events(), [event])


class CommittedPayments(TransactionTestCase):
    def setUp(self):
        self.addCleanup(outbox.clear)  # Django empties only the tables of its models

    def test_a_payment_commits_with_its_event(self):
        new_order().pay()
        self.assertEqual([event["type"] for event in outbox.events()], ["order.paid"])

    def test_a_payment_that_is_rolled_back_has_no_event(self):
        with transaction.atomic():
            new_order().pay()
            transaction.set_rollback(True)
        self.assertEqual(outbox.events(), [])
