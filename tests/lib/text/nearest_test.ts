/** Names that were typed wrong. */
import assert from "node:assert/strict";
import { misspells } from "../../../lib/text/nearest.ts";

Deno.test("misspells: one letter more, less or other, or two swapped, and nothing further off", () => {
  const table: [name: string, slip: boolean, reason: string][] = [
    ["message.received", true, "the name itself"],
    ["message.receivedd", true, "one more at the end"],
    ["essage.received", true, "one less at the beginning"],
    ["message_received", true, "another one"],
    ["message.recieved", true, "two swapped"],
    ["message.recevied", true, "two others swapped"],
    ["message.recevd", false, "two less"],
    ["mesage.receivedd", false, "one less, and one more elsewhere"],
    ["message.rceieved", false, "three moved"],
    ["em.received", false, "two that begin the known one, swapped, and five less"],
    ["message.seen", false, "a word of its own"],
    ["", false, "nothing"],
  ];
  for (const [name, slip, reason] of table) {
    assert.equal(misspells(name, ["domain.created", "message.received"]), slip, reason);
  }
  assert.equal(misspells("message.received", []), false);
});
