first = Order.create!(id: 1001, customer: "customer_42", amount: "42.50")
second = Order.create!(id: 1002, customer: "customer_42", amount: "99.00")
first.pay!

# An error undoes both: order 1002 stays open and has no event.
begin
  Order.transaction do
    second.pay!
    raise "out of stock"
  end
rescue RuntimeError => error
  puts error.message
end
