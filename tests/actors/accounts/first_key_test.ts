/** `PM_FIRST_KEY`: a key that the store takes when it is first presented, and that is then one like any other. */
import assert from "node:assert/strict";
import { firstKey } from "../../../actors/accounts/keys/api_keys.ts";
import { BASE_PERMISSIONS } from "../../../actors/accounts/model/permissions.ts";
import { mintKey } from "../../../lib/api_key_text.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { makeCommitter } from "../../../lib/store/commit/committer.ts";
import { controlKeys, type KeyRow } from "../../../lib/store/rows/control.ts";
import { type Api, refused, withApi } from "../../routes/api/support.ts";

const INSTANCES = 12;
const KEY = mintKey("test", realRandom), FIRST = { firstKey: KEY };
const ask = (api: Api, key: string) => api.call("GET", "/v1/keys", { key });

async function keyRows(kv: Deno.Kv): Promise<KeyRow[]> {
  return (await Array.fromAsync(kv.list<KeyRow>({ prefix: [controlKeys.apiKey("")[0]!] })))
    .map(({ value }) => value);
}

Deno.test(
  "first_key: it works from the first request on, and stands in the key list",
  withApi(async (api) => {
    assert.deepEqual(await keyRows(api.kv), [], "a start writes nothing for it");
    const { status, body } = await ask(api, KEY.text);
    assert.equal(status, 200);
    assert.deepEqual(
      body.data.map(({ name, level, permissions }: KeyRow) => ({ name, level, permissions })),
      [{ name: "first key", level: "platform", permissions: BASE_PERMISSIONS }],
    );
    const audit = await api.call("GET", "/v1/audit-events", { key: KEY.text });
    assert.deepEqual(audit.body.data.map(({ action }: { action: string }) => action), ["key.created"]);
  }, FIRST),
);

Deno.test(
  "first_key: what is like it is refused as any wrong key, before and after it was used",
  withApi(async (api) => {
    const last = KEY.text.at(-1) === "0" ? "g" : "0";
    for (let i = 0; i < 2; i++) {
      refused(await ask(api, KEY.text.slice(0, -1) + last), 401, "unauthenticated");
      refused(await ask(api, mintKey("test", realRandom).text), 401, "unauthenticated");
      assert.equal((await ask(api, KEY.text)).status, 200);
    }
  }, FIRST),
);

Deno.test(
  "first_key: revoked or expired, it does not come back with the next start",
  withApi(async (api) => {
    const { body } = await ask(api, KEY.text), path = `/v1/keys/${body.data[0].id}`;
    const next = await api.call("POST", `${path}/rotate`, { key: KEY.text, body: { overlap_hours: 1 } });
    api.now += HOUR_MS;
    refused(await ask(api, KEY.text), 401, "key_expired");
    assert.equal((await api.call("DELETE", path, { key: next.body.secret })).status, 204);
    refused(await ask(api, KEY.text), 401, "key_revoked");
    const { services } = api;
    const row = await firstKey({ ...services, pepper: services.config.keyPepper, mode: "test" }, KEY);
    assert.notEqual(row.revoked_at, null, "as an instance finds it that starts now");
  }, FIRST),
);

Deno.test(
  "first_key: of several instances that meet it at once, one makes it",
  withApi(async ({ services, kv }) => {
    const made = await Promise.all(Array.from({ length: INSTANCES }, () => {
      const committer = makeCommitter(kv, { maxInFlight: 1 });
      return firstKey({ ...services, committer, pepper: services.config.keyPepper, mode: "test" }, KEY);
    }));
    assert.equal(new Set(made.map(({ id }) => id)).size, 1);
    assert.equal((await keyRows(kv)).length, 1);
  }),
);
