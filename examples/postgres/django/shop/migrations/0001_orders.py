from django.db import migrations, models


class Migration(migrations.Migration):
    operations = [
        migrations.CreateModel(
            name="Order",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("customer", models.TextField()),
                ("amount", models.DecimalField(max_digits=10, decimal_places=2)),
                ("state", models.TextField(default="open")),
            ],
            options={"db_table": "orders"},
        )
    ]
