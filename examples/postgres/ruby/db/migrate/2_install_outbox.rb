# `pylota-webhooks outbox install --print` wrote outbox.sql, beside this file.
class InstallOutbox < ActiveRecord::Migration[6.1]
  def up
    connection.execute(File.read(File.join(__dir__, "outbox.sql"), encoding: "UTF-8"))
  end
end
