class ApplicationRecord < ActiveRecord::Base
  self.abstract_class = true

  private

  # Writes an event. It exists if and only if the transaction around it commits.
  def emit(tenant:, owner:, type:, data:)
    connection = self.class.connection
    raise "Cannot emit the event: no transaction is open." unless connection.transaction_open?

    # Unlike select_value, execute bypasses the query cache, which would skip a repeated call.
    connection.execute(self.class.sanitize_sql(["select pylota.emit(?, ?, ?, ?)", tenant, owner, type, data.to_json]))
  end
end
