/** Q1: an ordered endpoint that the service disabled resumes with what it missed. */
import assert from "node:assert/strict";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { test, urlOf } from "../payload_versions/support.ts";

const send = (s, v) => s.send([], { owner: "order-1", data: { v }, versions: undefined });

async function disable(s, path, how) {
  if (how === "by hand") return await s.ok("PATCH", path, { enabled: false });
  s.w.net.at(urlOf("e"), how === "gone" ? 410 : 500);
  await send(s, 1);
  // The rule needs a hundred failures, and each owner has one delivery under way.
  for (let i = 0; how === "failing" && i < 20; i++) {
    await s.send([], { owner: `other-${i}`, versions: undefined });
  }
  for (let minutes = 0; minutes < 72 * 60 && (await s.ok("GET", path)).enabled; minutes += 10) {
    await s.w.jump(10 * MINUTE_MS);
  }
  assert.equal((await s.ok("GET", path)).disabled_reason, how);
}

for (const [how, expected] of [["gone", [1, 2, 3, 4]], ["failing", [1, 2, 3, 4]], ["by hand", [4]]]) {
  test(`Q1: an ordered endpoint that was disabled (${how}) gets ${expected} once it is enabled`, async (s) => {
    const path = await s.endpoint("e", { ordering: "owner" });
    await s.ok("PATCH", path, { enabled: false });
    await send(s, "declined long ago");
    await s.ok("PATCH", path, { enabled: true });
    await s.w.advance(HOUR_MS);

    await disable(s, path, how);
    for (const v of [2, 3]) await send(s, v);
    await s.w.advance(HOUR_MS);
    await s.ok("PATCH", path, { description: "repaired", ...how === "gone" && { enabled: false } });
    s.w.net.at(urlOf("e"), 200);
    const before = s.got("e").length;
    await s.ok("PATCH", path, { enabled: true });
    await send(s, 4);
    await s.w.advance(20_000);
    assert.deepEqual(s.got("e").slice(before).filter((v) => v !== "data"), expected);
  });
}
