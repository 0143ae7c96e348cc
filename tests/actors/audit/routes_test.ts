/** Every route that changes something writes an audit entry, or is listed here with its reason. Pages and commands call these routes. */
import assert from "node:assert/strict";
import { svixRoutes } from "../../../routes/svix/all.ts";
import { createApplication, type Names, SVIX_ON } from "../../routes/server/isolation/svix_applications.ts";
import { type Api, withApi } from "../../routes/api/support.ts";
import { type Good, goodRequest, nameOf } from "../../routes/api/things.ts";
import { withThings } from "../../routes/api/with_things.ts";
import { APP, svixRequest } from "../../routes/svix/support/requests.ts";
import { dump, load } from "../../support/snapshots/dump.ts";

const UNAUDITED: Record<string, RegExp> = {
  "sends events, which are their own record": /\/(events|events\/batch|platform-events|msg)$/,
  "changes a mailbox or a domain, which sends an event": /^(POST|PATCH) .*\/identities|\/domains/,
  "is a dry run": /\/config\/diff$/,
  "is a relay's heartbeat": /^PUT \/v1\/outboxes|\/relay\/check$/,
  "is an import's note of changes that are audited themselves": /^PUT \/v1\/import-records$/,
  "only tries or checks": /\/transformation\/try$|\/doctor/,
  "ends the caller's own token": /\/auth\/logout$/,
  "is audited only where it has an effect, which it has not here": /\/skip$|\/sign-ins\//,
};

const isAudited = (name: string): boolean =>
  !name.startsWith("GET ") && !Object.values(UNAUDITED).some((pattern) => pattern.test(name));

/** Null if the request wrote an entry with its key as the actor. */
async function faultOf(api: Api, { method, path, body }: Good): Promise<string | null> {
  const { secret: key } = await api.key({ name: "Caller" }),
    { status } = await api.call(method, path, { key, body });
  const { data } = (await api.call("GET", "/v1/audit-events?actor=Caller", { key })).body;
  return data.length > 0 ? null : `${method} ${path}: ${status}`;
}

Deno.test(
  "every change through /v1 is audited",
  withApi(async ({ rows }) => {
    const faults: (string | null)[] = [];
    for (const row of rows.filter((row) => isAudited(nameOf(row)))) {
      await withThings(async (api, { ids }) => {
        const request = await goodRequest(row, ids);
        if (request.path.endsWith("/transformation")) {
          await api.call("PUT", request.path, {
            key: (await api.key()).secret,
            body: { code: "export default () => null" },
          });
        }
        if (request.first) await api.call(...request.first, { key: (await api.key()).secret, body: {} });
        faults.push(await faultOf(api, request));
      });
    }
    assert.deepEqual(faults.filter(Boolean), []);
  }),
);

Deno.test("every change through /api/v1 is audited", async () => {
  const faults: (string | null)[] = [];
  let names!: Names, rows!: string, now!: number;
  await withApi(async (api) => {
    const key = (await api.key()).secret;
    [names] = (await createApplication(api, key, "acme")).forms;
    await api.call("PUT", "/v1/event-types/shared.type", { key, body: {} });
    await api.idle();
    [rows, now] = [await dump(api.kv), api.now];
  }, SVIX_ON)();
  for (const row of svixRoutes.filter((row) => isAudited(nameOf(row)))) {
    await withApi(async (api) => {
      await load(api.kv, rows);
      api.now = now + 1;
      const msg_id = "attempt_id" in row.params ? names.attempted_msg_id : names.msg_id;
      const request = svixRequest(row, { ...names, msg_id, name: "shared.type" }, api.now);
      if (nameOf(row) === `PATCH ${APP}`) request.body = { name: "Another" };
      faults.push(await faultOf(api, request));
    }, { ...SVIX_ON, seed: 8 })();
  }
  assert.deepEqual(faults.filter(Boolean), []);
});
