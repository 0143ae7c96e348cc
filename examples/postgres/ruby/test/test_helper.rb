ENV["RAILS_ENV"] = "test"
require_relative "../config/environment"
require "rails/test_help"

class ActiveSupport::TestCase
  # The waiting events, oldest first.
  def emitted
    rows = ApplicationRecord.connection.execute("select tenant, owner, type, data from pylota.outbox order by place")
    rows.map { |row| row.merge("data" => JSON.parse(row["data"])) }
  end

  # PostgreSQL refuses to truncate these tables in a transaction that has emitted.
  def clear_outbox
    ApplicationRecord.connection.execute("delete from pylota.outbox; delete from pylota.commits")
  end
end
