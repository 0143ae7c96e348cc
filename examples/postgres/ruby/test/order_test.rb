require "test_helper"

class OrderTest < ActiveSupport::TestCase
  test "a payment emits its event" do
    Order.create!(id: 1, customer: "customer_42", amount: "42.50").pay!
    data = { "order_id" => 1, "amount" => "42.50" }
    assert_equal [{ "tenant" => "customer_42", "owner" => "order-1", "type" => "order.paid", "data" => data }], emitted
  end
end

class CommittedOrderTest < ActiveSupport::TestCase
  self.use_transactional_tests = false

  setup { @order = Order.create!(customer: "customer_42", amount: "42.50") }
  teardown do
    Order.delete_all
    clear_outbox
  end

  test "a payment commits with its event" do
    @order.pay!
    assert_equal ["order.paid"], emitted.pluck("type")
  end

  test "a payment that is rolled back has no event" do
    Order.transaction do
      @order.pay!
      raise ActiveRecord::Rollback
    end
    assert_empty emitted
  end
end
