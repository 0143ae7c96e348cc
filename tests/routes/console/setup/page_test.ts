/** The setup page: who sees a new secret and for how long, the test's payload, and a rotation during an overlap. */
import assert from "node:assert/strict";
import { NEW_SECRET_MS } from "../../../../actors/accounts/sessions/new_secrets.ts";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { MAX_PORTALS } from "../../../../routes/console/session/visitor.ts";
import { type Api, type Json, URL_OK, withApi, world } from "../../api/support.ts";
import { FIRST_KEY } from "../../../e2e/process/support/process.ts";
import { hosted } from "../../../support/hosted.ts";
import { fieldsOf } from "../endpoint_form/support.ts";
import { link } from "../portal/support.ts";
import { type Got, signedIn, Visitor } from "../support.ts";

const secretIn = ({ text }: Got): string | undefined => /whsec_[\w+/=]{40,}/.exec(text)?.[0];

/** Ada has just added an endpoint in the portal. */
async function scene(api: Api) {
  const { platform: key, lone } = await world(api), ada = new Visitor(api);
  const enter = async (visitor: Visitor, more: Json = {}): Promise<Visitor> => {
    await visitor.enter((await link(api, key, lone, { mode: "manage", actor: "Ada", ...more })).url);
    return visitor;
  };
  const added = await (await enter(ada)).post(`/console/${lone}/endpoints/new`, { url: URL_OK, all: "1" });
  const id = /whk_\w+/.exec(added.location!)![0], base = `/console/endpoints/${id}`, setup = `${base}/setup`;
  const seenBy = async (visitor: Visitor): Promise<string | undefined> => {
    const page = await visitor.get(setup);
    assert.match(page.text, /Receiver code/);
    assert.equal(page.headers.get("cache-control"), "no-store");
    return secretIn(page);
  };
  return { key, ada, enter, added, id, base, setup, seenBy };
}

Deno.test(
  "setup: only the creator's browser sees a new secret, also after reloads, until its time ends",
  withApi(async (api) => {
    const { key, ada, enter, added, seenBy } = await scene(api), secret = await seenBy(ada);
    assert.ok(secret);
    assert.equal(await seenBy(await signedIn(api, key)), undefined);
    assert.equal(await seenBy(await enter(new Visitor(api))), undefined);
    assert.equal(await seenBy(await enter(ada, { actor: "Bob" })), undefined);
    assert.equal(await seenBy(await enter(ada, { mode: "operate" })), undefined);
    for (let i = 0; i < MAX_PORTALS; i++) await enter(ada);
    api.now += NEW_SECRET_MS - 1;
    assert.equal(await seenBy(ada), secret);
    const rows = await Array.fromAsync(api.kv.list({ prefix: ["session"] }));
    assert.ok(
      !JSON.stringify([[...added.headers], [...ada.cookies], api.lines, rows]).includes(secret.slice(6, 30)),
    );
    api.now += 1;
    assert.equal(await seenBy(ada), undefined);
  }),
);

Deno.test(
  "setup: somebody else's rotation is not shown, and signing out hides one's own",
  withApi(async (api) => {
    const { key, ada, enter, id, base, seenBy } = await scene(api);
    await api.call("POST", `/v1/webhooks/${id}/rotate-secret`, { key, body: {} });
    assert.equal(await seenBy(ada), undefined);
    await ada.post(`${base}/rotate-secret`, { replace: "newest" });
    assert.ok(await seenBy(ada));
    const { mount, csrf } = ada, reloaded = (await enter(ada)).mount;
    await ada.post(`${mount}/sign-out`, { csrf });
    ada.mount = reloaded;
    assert.equal(await seenBy(ada), undefined);
  }),
);

Deno.test("setup: another instance shows the secret to the same session", async () => {
  await using h = await hosted();
  const operator = new Visitor(
    { fetch: (request) => fetch(request, { redirect: "manual" }) },
    `http://127.0.0.1:${h.env.PM_PORT}`,
  );
  await operator.signIn(FIRST_KEY);
  const { location } = await operator.post(
    `/console/endpoints/${await h.endpoint("acme")}/rotate-secret`,
    {},
    { connection: "close" },
  );
  await h.stop();
  await h.start();
  assert.ok(secretIn(await operator.get(location!)));
});

Deno.test(
  "setup: a payload is sent as typed, and bad input is explained and kept",
  withApi(async (api) => {
    const { ada, enter, setup } = await scene(api);
    const cases = [
      ['{\n"a": 1,\n}', /line 3/],
      ['{"a":1,"a":2}', /twice|duplicate/],
      ['1,"type":"x"', /line 1/],
      ["</textarea><b>", /line 1/],
      ["", /is empty/],
      [`"${"é".repeat(270_000)}"`, /at most 524288/],
    ] as const;
    for (const [payload, problem] of cases) {
      const { status, text } = await ada.post(setup, { payload });
      assert.equal(status, 400);
      assert.match(/id="payload-error">([^<]*)/.exec(text)![1]!, problem);
      assert.ok(fieldsOf(text).payload!.trim().replace("&lt;", "<") === payload);
    }
    assert.equal(api.dialled.length, 0);
    const payload = '{\n "n": 12345678901234567890,  "p": 1.50, "s": "\\u00e9é"\n}';
    const page = await ada.submit(setup, { payload: payload.replaceAll("\n", "\r\n") });
    assert.ok(new TextDecoder().decode(api.dialled[0]!.body).endsWith(`"data":${payload}}`));
    assert.equal(fieldsOf(page.text).payload!.trim(), payload);

    await enter(ada, { mode: "operate" });
    assert.equal((await ada.post(setup, { payload })).status, 403);
    assert.equal((await ada.post(setup, fieldsOf((await ada.get(setup)).text))).status, 303);
  }),
);

Deno.test(
  "setup: the dialog names a running overlap, and only an overlap of 0 ends it",
  withApi(async (api) => {
    const { key, ada, id, base } = await scene(api), dialog = `${base}/rotate-secret`;
    const fields = async (): Promise<Record<string, string>> => fieldsOf((await ada.get(dialog)).text);
    async function hoursLeftAfter(form: Record<string, string>): Promise<number> {
      api.now += HOUR_MS;
      assert.ok(secretIn(await ada.submit(dialog, form)));
      const end = (await api.call("GET", `/v1/webhooks/${id}`, { key })).body.previous_secret_expires_at;
      return end === null ? 0 : (Date.parse(end) - api.now) / HOUR_MS;
    }
    assert.equal(await hoursLeftAfter(await fields()), 24);
    assert.match((await ada.get(dialog)).text, /From an earlier rotation, the old secret also signs until/);
    assert.equal(await hoursLeftAfter({ ...await fields(), overlap_hours: "1" }), 1);
    assert.match((await ada.get(dialog)).text, /and the one before it until/);
    assert.equal(await hoursLeftAfter({ ...await fields(), overlap_hours: "0" }), 0);
  }),
);
