import assert from "node:assert/strict";
import { hourOf } from "../../../../actors/delivery/stats/stats.ts";
import { readHours } from "../../../support/hours.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { consoleKeys } from "../../../../lib/store/rows/console.ts";
import { FINISHED_HOURS_TTL_MS, recentHours } from "../../../../actors/delivery/stats/charts/recent_hours.ts";
import { withApi } from "../../api/support.ts";

const ENDPOINT = "whk_1" as EndpointId;

Deno.test(
  "recent hours: those that can change are read each time, and finished ones once a minute",
  withApi(async (api) => {
    const hour = hourOf(api.now) + HOUR_MS;
    api.now = hour + 5 * MINUTE_MS;
    const write = async (succeeded: number) => {
      for (const age of [0, 1, 2, 23, 24]) {
        const row = { succeeded, failed: 0, dead: 0, took: [], latency: [] };
        await api.kv.set(consoleKeys.hour(ENDPOINT, hour - age * HOUR_MS, "a"), row);
      }
    };
    const read = () => recentHours(api.services, ENDPOINT, api.now);
    await write(1);
    assert.deepEqual(await read(), await readHours(api.kv, ENDPOINT, api.now));
    await write(2);
    assert.deepEqual((await read()).map(({ succeeded }) => succeeded).filter(Boolean), [1, 1, 2, 2]);
    for (const later of [FINISHED_HOURS_TTL_MS, HOUR_MS]) {
      api.now += later;
      assert.deepEqual(await read(), await readHours(api.kv, ENDPOINT, api.now));
    }
  }),
);
