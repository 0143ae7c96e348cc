import assert from "node:assert/strict";
import { test } from "node:test";
import { type Seat, Seats } from "../../../lib/listen/seats.ts";

test("F1: seats beyond a client's guarantee go to whoever is within its own, also when they are busy", () => {
  const seats = new Seats(6, 5, 2), ended: string[] = [];
  const take = (name: string): Seat | null => seats.take(name[0]!, () => void ended.push(name));
  for (const name of ["a1", "a2", "a3", "a4"]) take(name)!.busy();
  take("a5");
  take("b1");
  assert.ok(take("b2") && take("c1"));
  assert.deepEqual(ended, ["a5", "a1"], "an idle one first");
  assert.equal(take("a6"), null, "the idle seats of others are not for a burst");
  assert.ok(take("c2"));
  assert.ok(take("d1"));
  assert.deepEqual(ended.slice(2), ["a2", "b1"], "a busy seat within the guarantee stays");
});
