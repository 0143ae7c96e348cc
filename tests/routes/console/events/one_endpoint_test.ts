/** An event with one endpoint has no diagram, and its row says what only the diagram would. */
import assert from "node:assert/strict";
import { inPortal, URL } from "../backlog/support.ts";
import { look } from "../endpoint/support.ts";

Deno.test(
  "event page: one endpoint has each attempt's result in place of the diagram, and two have the diagram",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { retry_schedule: [60, 60, 60] });
    const statuses = [500, 500, 422];
    p.w.net.at(URL, () => statuses.shift() ?? 200);
    const [event] = await p.w.done(p.w.append(p.tenant)), path = `/console/events/${event!.id}`;
    await p.w.advance(300_000);
    const alone = await look(p, path);
    assert.deepEqual(
      [alone.text("trace"), alone.text("attempt-results")],
      ["", "Attempts 1–2: 500 · Attempt 3: 422 · Attempt 4: 200"],
    );
    await p.w.endpoint(p.tenant, "https://second.example.com/in");
    await p.w.advance(3_000);
    const two = await look(p, path);
    assert.match(two.text("trace"), /Attempt 3: 422/);
    assert.equal(two.text("attempt-results"), "");
  }),
);
