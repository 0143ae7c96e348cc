"""Installs the outbox. `pylota-webhooks outbox install --print > outbox.sql` wrote the file beside this one."""
from pathlib import Path

from django.db import migrations


class Migration(migrations.Migration):
    operations = [migrations.RunSQL(Path(__file__).with_name("outbox.sql").read_text(), migrations.RunSQL.noop)]
