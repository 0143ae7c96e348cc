import os

import client_0_14_0
import psycopg
from basics import hooks, tenant

from pylota import emit
from pylota.testing import Outbox

__all__ = ["client_0_14_0"]

data = {"recipient": {"name": "Ada"}}
assert not hooks.send(tenant, "parcel.sent", data, priority="low")["duplicate"]

with psycopg.connect(os.environ["DATABASE_URL"]) as db:
    outbox = Outbox(db)
    outbox.install()
    outbox.clear()
    db.commit()
    for end in (db.rollback, db.commit):
        emit(db, tenant=tenant, type="parcel.sent", data=data, owner=end.__name__, priority="low")
        end()
    assert [(event["owner"], event["data"]) for event in outbox.events()] == [("commit", data)]
