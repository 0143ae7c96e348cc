class Order < ApplicationRecord
  def pay!
    transaction do
      update!(state: "paid")
      data = { order_id: id, amount: format("%.2f", amount) }
      emit(tenant: customer, owner: "order-#{id}", type: "order.paid", data: data)
    end
  end
end
