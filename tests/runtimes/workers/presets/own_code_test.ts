/** Where only the built-in templates run, other code is refused by name, and what an imported store has of it waits. */
import assert from "node:assert/strict";
import { setTransformation } from "../../../../actors/accounts/endpoints/transformations.ts";
import { READY } from "../../../../actors/delivery/transform/ready.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { presetsOnly } from "../../../support/presets_only.ts";
import { type Api, refused } from "../../../routes/api/support.ts";
import { Visitor } from "../../../routes/console/support.ts";
import { attempts, health } from "../../../support/rows.ts";
import { patientSandbox } from "../../../support/sandbox.ts";
import { returning, scene, URL } from "../../../actors/delivery/transform/support.ts";

const OWN = returning("{ body: 'own' }");
let runs = 0;
// A digest is computed by a real task, which the manual clock does not wait for. So the sandbox is asked beforehand.
await presetsOnly.run({ code: READY.slack.code, event: null, maxBytes: 0 }, "a", "a");
const sandbox: typeof presetsOnly = {
  ...presetsOnly,
  run: (
    order,
    ...turn
  ) => (runs++, order.code === OWN ? Promise.resolve(REFUSED) : presetsOnly.run(order, ...turn)),
};
const REFUSED = await presetsOnly.run({ code: OWN, event: null, maxBytes: 0 }, "a", "a");

/** The endpoint has code that another host has stored, and an event for it. */
const imported = (body: Parameters<typeof scene>[0]) =>
  scene(async (s) => {
    await setTransformation({ ...s.api.services, sandbox: patientSandbox }, s.id, OWN, null);
    await s.w.done(s.w.append(s.tenant));
    await body(s);
  }, { sandbox });

Deno.test(
  "presets: other code is refused when it is saved, tried out or gone back to",
  imported(async ({ api, key, tenant, path, call }) => {
    await call("PUT", path, { ready: "slack" });
    const requests: [method: string, path: string, body: object, field: string][] = [
      ["PUT", path, { code: OWN }, "code"],
      ["PUT", path, { version: 1 }, "code"],
      ["POST", `${path}/try`, { code: OWN }, "code"],
      [
        "POST",
        `/v1/tenants/${tenant.id}/webhooks`,
        { url: URL, events: ["*"], transformation: { code: OWN } },
        "transformation.code",
      ],
    ];
    for (const [method, target, body, field] of requests) {
      const answer = await api.call(method, target, { key, body });
      refused(answer, 400, "invalid_request", [field]);
      assert.match(
        answer.body.error.message,
        /^Cannot use code of your own: Cloudflare Workers cannot load code/,
      );
      assert.match(answer.body.error.fix, /built-in template/);
    }
    assert.equal((await call("GET", path)).version, 2);
    assert.match((await call("POST", `${path}/try`, { ready: "discord" })).results[0].output.body, /embeds/);
  }),
);

Deno.test(
  "D4: deliveries to imported code wait with a reason, uncharged and without a further run, until it is removed",
  imported(async ({ w, id, path, call, bodies }) => {
    const before = runs;
    for (let minute = 0; minute < 3; minute++) {
      await w.jump(MINUTE_MS);
      await w.done(w.first.system.sweep());
    }
    const { waiting, error } = await call("GET", path);
    assert.deepEqual([
      waiting,
      runs - before,
      bodies(),
      await attempts(w, id),
      await health(w, id),
    ], [1, 0, [], [], null]);
    assert.match(
      error,
      /^Cannot run this code: Cloudflare Workers .* Remove the transformation, or replace it/,
    );
    await call("DELETE", path);
    assert.deepEqual(bodies().map((body) => JSON.parse(body).type), ["order.paid"]);
  }),
);

Deno.test(
  "presets: what waited for imported code is sent by itself once the store is on a host that runs it",
  imported(async ({ w, bodies }) => {
    w.first.crash();
    const { system } = await w.isolate();
    await w.done(system.sweep());
    await w.advance(1_000);
    assert.deepEqual(bodies(), ["own"]);
  }),
);

Deno.test(
  "presets: the console says so before anybody writes code, and has no editor until a template is chosen",
  scene(async ({ api, key, id }) => {
    const visitor = new Visitor(api as Api), path = `/console/endpoints/${id}/settings/transformation`;
    await visitor.signIn(key);
    const { text } = await visitor.get(path);
    assert.match(text, /Code of your own cannot be saved, because Cloudflare Workers/);
    assert.doesNotMatch(text, /<textarea/);
    assert.match((await visitor.get(`${path}?ready=slack`)).text, /<textarea[^>]* readonly/);
  }, { sandbox }),
);
