from alembic import context
from shop import URL, Base
from sqlalchemy import create_engine

with create_engine(URL).begin() as connection:
    context.configure(connection=connection, target_metadata=Base.metadata)
    context.run_migrations()
