require "logger"
require "rails"
require "active_record/railtie"
require "rails/test_unit/railtie"

module Shop
  class Application < Rails::Application
    config.load_defaults 6.1
    config.root = File.expand_path("..", __dir__)
    config.eager_load = false

    # schema.rb cannot hold functions, so a database that is built from it has no outbox.
    config.active_record.schema_format = :sql
    # With a schema_search_path, Rails would dump only the schemas in it.
    config.active_record.dump_schemas = :all
  end
end
