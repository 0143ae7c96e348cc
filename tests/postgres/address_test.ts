/** The URL of a PostgreSQL database. */
import assert from "node:assert/strict";
import { addressOf, shownAddress } from "../../lib/postgres/address.ts";

Deno.test("postgres: a URL is read as libpq reads it, and shown without its password", () => {
  const { host, port, user, password, database, tls } = addressOf(
    "postgresql://me:p%40ss@db.example.com/shop?sslmode=require",
  );
  assert.deepEqual([host, port, user, password, database, tls], [
    "db.example.com",
    5_432,
    "me",
    "p@ss",
    "shop",
    "needed",
  ]);
  assert.equal(shownAddress("postgres://me:secret@db:6543/shop"), "db:6543/shop");
  assert.equal(addressOf("postgres:///shop?host=/run/postgresql").socket, "/run/postgresql");
  for (
    const wrong of [
      "mysql://db",
      "postgres://a:b:c@[/x",
      "postgres://db/x?sslmode=no",
      "postgres://db/x?ssl=1",
    ]
  ) {
    assert.throws(() => addressOf(wrong), { name: "AddressError" }, wrong);
  }
});
