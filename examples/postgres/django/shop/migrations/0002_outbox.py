"""Installs the outbox. `pylota-webhooks outbox install --print` wrote outbox.sql, beside this file."""

from pathlib import Path

from django.db import migrations


def install(apps, schema_editor):
    if schema_editor.connection.vendor == "postgresql":
        sql = Path(__file__).with_name("outbox.sql").read_text(encoding="utf-8")
        schema_editor.execute(sql, params=None)  # with None, a % is not a placeholder


class Migration(migrations.Migration):
    dependencies = [("shop", "0001_orders")]
    operations = [migrations.RunPython(install, migrations.RunPython.noop)]
