/** The options, the pages and the findings of `pylota-webhooks doctor --deep`. */
import assert from "node:assert/strict";
import { emptyReport } from "../../../actors/delivery/repair/report.ts";
import { droppedFindings } from "../../../actors/doctor/dropped.ts";
import { Line } from "../../../cli/command.ts";
import { readLine } from "../../../cli/read_line.ts";
import { doctorCommand } from "../../../cli/doctor/command.ts";
import { deepRequestOf } from "../../../cli/doctor/deep.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { ProcessHost } from "../../../service/host.ts";
import { withApi } from "../../routes/api/support.ts";
import { check, scene } from "../delivery/repair/support.ts";
import { linesOf } from "./support.ts";

Deno.test("doctor --deep: a range that makes no sense is refused", () => {
  const refusals: Record<string, RegExp> = {
    "--since 2h": /--since needs --deep/,
    "--dry-run": /--dry-run needs --deep/,
    "--deep --since yesterday": /--since must be a time such as/,
    "--deep --since 1h --until 2h": /--until must be after --since/,
    "--deep --since 2999-01-01": /--since must not be in the future/,
    "--deep --until 31d": /--until must be within the last 30 days/,
  };
  for (const [words, message] of Object.entries(refusals)) {
    const { values } = readLine(doctorCommand, words.split(" "));
    assert.throws(
      () => deepRequestOf(new Line(values, [], { now: Date.now, process: {} } as ProcessHost)),
      message,
    );
  }
});

Deno.test(
  "doctor --deep: the route refuses a wrong range or cursor",
  withApi(async (api) => {
    const { secret: key } = await api.key();
    const call = (deep: unknown) => api.call("POST", "/v1/platform/doctor", { key, body: { deep } });
    for (const deep of [{ since: "2026-02-01", until: "2026-01-01" }, { cursor: "x" }, { since: "soon" }]) {
      assert.equal((await call(deep)).status, 400);
    }
    assert.deepEqual((await call({})).body.deep, { ...emptyReport(), next_cursor: null });
  }),
);

Deno.test("doctor --deep: pages cover each event once", () => {
  let workedMs = 0;
  return scene({}, async ({ w, drop, received }) => {
    const ids = await drop(3), counts: number[] = [];
    w.first.kv.beforeRead = ([family]) => void (workedMs += family === "ev" ? 3 * SECOND_MS : 0);
    for (let cursor: string | null = ""; cursor !== null && counts.length < 10;) {
      const page = await check(w, { cursor });
      counts.push(page.events);
      cursor = page.next_cursor;
    }
    assert.deepEqual([counts, received()], [[1, 1, 1, 0], ids]);
  }, { workedMs: () => workedMs });
});

Deno.test("doctor --deep: an uncertain delivery is named with its reason, and the command that sends it", () =>
  scene({}, async ({ w, drop, edit, endpoint }) => {
    const [id] = await drop();
    await edit({ filter: { n: 0 } });
    assert.match(
      linesOf(droppedFindings(await check(w))),
      new RegExp(
        `^warning uncertain deliveries: .*may have changed.* replay ${endpoint.id} --event ${id}$`,
        "m",
      ),
    );
  }));
