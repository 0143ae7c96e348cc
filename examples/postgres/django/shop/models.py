from django.db import connection, models, transaction
from pylota import emit


class Order(models.Model):
    customer = models.TextField()
    amount = models.DecimalField(max_digits=10, decimal_places=2)
    state = models.TextField(default="open")

    class Meta:
        db_table = "orders"

    @transaction.atomic
    def pay(self):
        self.state = "paid"
        self.save()
        data = {"order_id": self.id, "amount": self.amount}
        emit(connection, tenant=self.customer, owner=f"order-{self.id}", type="order.paid", data=data)
