"""Installs the outbox. `pylota-webhooks outbox install --print` wrote outbox.sql, beside this file."""

from pathlib import Path

from alembic import op

revision = "0002"
down_revision = "0001"


def upgrade():
    op.execute(Path(__file__).with_name("outbox.sql").read_text(encoding="utf-8"))
