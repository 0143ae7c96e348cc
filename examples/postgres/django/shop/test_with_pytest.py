from .models import Order


def test_a_payment_emits_its_event(outbox):
    Order.objects.create(customer="customer_42", amount=1).pay()
    assert [event["type"] for event in outbox.events()] == ["order.paid"]
