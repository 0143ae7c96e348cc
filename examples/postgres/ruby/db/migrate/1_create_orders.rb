class CreateOrders < ActiveRecord::Migration[6.1]
  def change
    create_table :orders do |t|
      t.text :customer, null: false
      t.decimal :amount, precision: 10, scale: 2, null: false
      t.text :state, null: false, default: "open"
    end
  end
end
