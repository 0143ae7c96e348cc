# The host and the user come from the PG* variables.
development:
  adapter: postgresql
  database: rails_shop
  schema_search_path: public

test:
  adapter: postgresql
  database: rails_shop_test
  schema_search_path: public
