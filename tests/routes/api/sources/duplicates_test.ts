/** A source drops the repeats of a delivery, and nothing else. */
import assert from "node:assert/strict";
import { createHmac, hash } from "node:crypto";
import { ProviderKeys } from "../../../../lib/sources/provider_keys.ts";
import { type ProviderName, providerOf } from "../../../../lib/sources/providers.ts";
import { setRow } from "../../../../lib/store/kv.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { sourceKeys } from "../../../../lib/store/rows/sources.ts";
import { fc, runs } from "../../../support/runs.ts";
import { OURS, type sceneOf, sourceOf, vectorOf, withScene } from "./support.ts";

type Scene = Awaited<ReturnType<typeof sceneOf>>;
type Headers = Record<string, string>;
/** Resolves to whether the request was a duplicate. */
type Send = (body: string | Uint8Array<ArrayBuffer>, headers?: Headers) => Promise<boolean>;

const KEY = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX";
const FORM = { "content-type": "application/x-www-form-urlencoded" };

async function senderTo(s: Scene, name: string, provider: ProviderName, places?: Headers): Promise<Send> {
  const custom = places && { header: "X-Signature", value: "{hex}", ...places };
  const source = await s.ok("POST", `${OURS}/sources`, { name, provider, custom, secrets: [KEY] });
  const keys = new ProviderKeys(providerOf({ provider, custom: source.custom ?? undefined }), [KEY]);
  return async (body, headers = {}) => {
    const bytes = typeof body === "string" ? new TextEncoder().encode(body) : body;
    const signature = keys.sign({ id: headers["webhook-id"] ?? "" }, bytes, s.w.now());
    // Slack's acknowledgement is empty, so only its newest event tells.
    const newest = async () => provider === "slack" && (await s.events())[0]?.id, before = await newest();
    const { status, text } = await s.post(source.url, body, { ...headers, ...signature });
    assert.equal(status, 200, text);
    return provider === "slack" ? before === await newest() : JSON.parse(text).duplicate;
  };
}

const eventIds = async (s: Scene): Promise<string[]> =>
  (await s.events()).map(({ event_id }: Headers) => event_id).sort();

/** One part of an id as it is written, and what it identifies. Null: the part is absent. */
type Part = [written: string | undefined, meaning: string | null];
const absent = (...texts: (string | undefined)[]): Part[] => texts.map((text) => [text, null]);
const LONG = "x".repeat(300);
const HEADERS: Part[] = [
  ...["a", "a.b", "A", `${LONG}1`, `${LONG}2`].map((text): Part => [text, text]),
  ...absent(undefined, "", " ", ", "),
];
const FIELDS: Part[] = [
  ...["c", "b.c", " c", "\ud800", "\ud801", "c\0", `${LONG}1`, `${LONG}2`].map((
    text,
  ): Part => [JSON.stringify(text), text]),
  ...["0", "9007199254740992", "9007199254740993", "1e400", "2e400"].map((text): Part => [text, text]),
  ['"\\u0063"', "c"],
  ...absent(undefined, '""', '" \\t"', "null", "true", "{}", '{"id":"c"}', '["c"]'),
];
/** Bodies around a member `NAME: VALUE`, and whether that member can be read. */
const BODIES: [wrap: (member: string) => string, isRead: boolean][] = [
  [(member) => `{${member}}`, true],
  [(member) => `\ufeff{"n":1,"n":2,${member}}\n`, true],
  [(member) => `payload=${encodeURIComponent(`{${member}}`)}`, true],
  [(member) => `[{${member}}]`, false],
  [(member) => `{"other":{${member}}}`, false],
  [(member) => `{${member}`, false],
];

/** Where each source has its id. */
const SOURCES: { provider: ProviderName; header?: string; field?: string; custom?: Headers }[] = [
  { provider: "stripe", field: "id" },
  { provider: "github", header: "x-github-delivery" },
  { provider: "shopify", header: "x-shopify-webhook-id" },
  { provider: "shopify", header: "shopify-webhook-id" },
  { provider: "slack", field: "event_id" },
  { provider: "slack", field: "trigger_id" },
  { provider: "custom", custom: {} },
  { provider: "custom", header: "x-id", custom: { id_header: "X-Id" } },
  { provider: "custom", field: "id", custom: { id_field: "id" } },
  { provider: "custom", header: "x-id", field: "id", custom: { id_header: "X-Id", id_field: "id" } },
];

Deno.test(
  "sources: a request is a duplicate exactly if an earlier one had all the same parts of an id, and the same body if a header or a custom field has one",
  withScene(async (s: Scene) => {
    const request = fc.tuple(
      fc.constantFrom(...HEADERS),
      fc.constantFrom(...FIELDS),
      fc.constantFrom(...BODIES),
    );
    for (const [i, { provider, header, field, custom }] of SOURCES.entries()) {
      const send = await senderTo(s, `s${i}`, provider, custom), seen = new Set<string>();
      for (
        const [inHeader, inField, [wrap, isRead]]
          of (await fc.sample(request, runs(header && field ? 60 : 20)))
            .flatMap((one, i, all) => [one, all[i >> 1]])
      ) {
        const body = wrap(inField[0] === undefined ? '"m":1' : `"${field}":${inField[0]}`);
        const headers: Headers = { ...FORM, "x-shopify-event-id": "e1", "x-shopify-topic": "a/b" };
        if (header && inHeader[0] !== undefined) headers[header] = inHeader[0];
        const parts = [...header ? [inHeader[1]] : [], ...field ? [isRead ? inField[1] : null] : []];
        const id = JSON.stringify([parts, (header || custom) && body]),
          hasId = parts.length > 0 && !parts.includes(null);
        assert.equal(await send(body, headers), hasId && seen.has(id), `${provider} ${inHeader[0]} ${body}`);
        seen.add(id);
      }
    }
  }),
);

Deno.test(
  "sources: an id that is not UTF-8 is no id",
  withScene(async (s: Scene) => {
    const send = await senderTo(s, "form", "custom", { id_field: "id" });
    for (const body of ["id=M%FCller", "id=M%F6ller", Uint8Array.of(0xfc), Uint8Array.of(0xf6)]) {
      assert.equal(await send(body, FORM), false);
    }
  }),
);

Deno.test(
  "sources: deliveries that share an id all arrive once, also at the same time, and the first keeps the id",
  withScene(async (s: Scene) => {
    const github = await senderTo(s, "github", "github");
    const joined = await senderTo(s, "joined", "custom", { id_header: "X-Id", id_field: "id" });
    const deliveries = [
      ...["1", "2", "3"].map((hook) => () =>
        github("{}", { "x-github-delivery": "d1", "x-github-hook-id": hook })
      ),
      ...[["a", "b.c"], ["a.b", "c"]].map(([head, id]) => () =>
        joined(JSON.stringify({ id }), { "x-id": head! })
      ),
    ];
    const twice = await Promise.all(deliveries.map((send) => Promise.all([send(), send()])));
    for (const duplicates of twice) assert.deepEqual(duplicates.sort(), [false, true]);
    for (const send of deliveries) assert.equal(await send(), true);
    const ids = (await eventIds(s)).map((id) => id.replace(/^sha256:\w+$/, "hash"));
    assert.deepEqual(ids, ["a.b.c", "d1", "hash", "hash", "hash"]);
  }),
);

Deno.test(
  "sources: an id from a header or from a list's item hides no other body, even after the first was erased",
  withScene(async (s: Scene) => {
    const woo = await senderTo(s, "woo", "woocommerce");
    const order = (id: number, topic = "order.updated") =>
      woo(`{"id":${id}}`, { "x-wc-webhook-delivery-id": "one second", "x-wc-webhook-topic": topic });
    assert.equal(await order(1), false);
    await s.ok("DELETE", `/v1/events/${(await s.events())[0].id}/payload`);
    assert.deepEqual(
      [await order(2), await order(1), await order(2), await order(2, "order.created")],
      [false, true, true, false],
    );
    const batch = await senderTo(s, "batch", "custom", {
      id_field: "items.0.id",
      type_field: "items.0.code",
    });
    const items = (...ids: string[]) =>
      batch(JSON.stringify({ items: ids.map((id) => ({ id, code: "CAPTURE" })) }));
    assert.deepEqual([await items("a"), await items("a"), await items("a", "b")], [false, true, false]);
    assert.equal((await s.events())[0].type, "batch.CAPTURE");
    const { url, sign } = await sourceOf(s, vectorOf("hubspot")), duplicates: boolean[] = [];
    for (const attemptNumber of [0, 1]) {
      const body = JSON.stringify([{ eventId: 1, attemptNumber }]);
      duplicates.push(JSON.parse((await s.post(url, body, sign(body))).text).duplicate);
    }
    assert.deepEqual(duplicates, [false, true]);
  }),
);

Deno.test(
  "sources: a repeat sends its event again to each endpoint at which it has failed, and to no other",
  withScene(async (s: Scene) => {
    const at = (name: string) => `https://hooks.example.com/${name}`,
      names = ["fine", "failed", "retrying", "disabled"];
    for (const name of names) {
      s.w.net.at(at(name), name === "fine" ? 200 : 500);
      const retry_schedule = name === "retrying" ? [3_600] : [];
      const { id } = await s.ok("POST", `${OURS}/webhooks`, {
        source: "stripe",
        url: at(name),
        retry_schedule,
      });
      if (name === "disabled") s.hook = `/v1/webhooks/${id}`;
    }
    const counts = async () => (await s.w.advance(40_000), names.map((name) => s.w.net.to(at(name)).length));
    await Promise.all([s.send("evt_1"), s.send("evt_1")]);
    const before = await counts();
    await s.ok("PATCH", s.hook, { enabled: false });
    for (const name of names) s.w.net.at(at(name), 200);
    const answers = await Promise.all([s.send("evt_1"), s.send("evt_1")]);
    assert.deepEqual(answers.map(({ text }) => JSON.parse(text).duplicate), [true, true]);
    const after = await counts();
    assert.deepEqual(after.map((count, i) => count - before[i]), [0, 1, 1, 0]);
    await s.send("evt_1");
    await s.w.advance(3_600_000);
    assert.deepEqual([await counts(), (await s.events()).length], [after, 1]);
  }),
);

Deno.test(
  "sources: an id from the body hides no event of another type, and a retry may change other fields",
  withScene(async (s: Scene) => {
    for (
      const [provider, id] of [["stripe", "id"], ["notion", "id"], ["slack", "event_id"], [
        "standard",
        "n",
      ]] as const
    ) {
      const send = await senderTo(s, provider + "2", provider), duplicates: boolean[] = [];
      for (const [attempt, type] of ["created", "paid", "paid", "created"].entries()) {
        duplicates.push(await send(JSON.stringify({ [id]: 7, type, attempt }), { "webhook-id": "m1" }));
      }
      assert.deepEqual(duplicates, [false, false, true, true], provider);
    }
  }),
);

Deno.test(
  "sources: where ids are reused, different events with one id all arrive, and their retries do not",
  withScene(async (s: Scene) => {
    const custom = { header: "X-Signature", value: "{hex}", id_field: "id", type_field: "type" };
    const shop = await s.ok("POST", `${OURS}/sources`, {
      name: "shop",
      provider: "custom",
      custom,
      secrets: ["k"],
    });
    const telegram = await sourceOf(s, vectorOf("telegram")),
      mailgun = await sourceOf(s, vectorOf("mailgun"));
    const hex = (key: string, text: string): string => createHmac("sha256", key).update(text).digest("hex");
    for (const attempt of [1, 2]) {
      for (const [type, total] of [["created", 1], ["updated", 2], ["updated", 3]] as const) {
        const order = JSON.stringify({ id: 7, type, total });
        await s.post(shop.url, order, { "x-signature": hex("k", order) });
        const update = JSON.stringify({ update_id: 7, message: { text: total } });
        await s.post(telegram.url, update, telegram.sign(update));
        const signature = {
          timestamp: "1",
          token: `t${attempt}`,
          signature: hex(vectorOf("mailgun").secret, `1t${attempt}`),
        };
        const mail = JSON.stringify({
          signature,
          "event-data": { id: "7", event: "opened", timestamp: total },
        });
        await s.post(mailgun.url, mail, {});
      }
      assert.equal((await s.events()).length, 9);
    }
  }),
);

Deno.test(
  "sources: an event without a fingerprint, or with one by earlier rules, still has its repeats dropped",
  withScene(async (s: Scene) => {
    const cases = [
      ["telegram", undefined, '{"update_id":7,"message":{}}', {}],
      ["linear", "earlier rules", `{"webhookTimestamp":${s.w.now()}}`, { "linear-delivery": "7" }],
    ] as const;
    for (const [i, [provider, fingerprint, body, headers]] of cases.entries()) {
      const { id, tenant_id, url, sign } = await sourceOf(s, vectorOf(provider)),
        { kv, committer } = s.site.services;
      await s.post(url, body, { ...headers, ...sign(body) });
      const alias = eventKeys.eventAlias("7", { kind: "source", tenant: tenant_id, id }),
        { key } = (await kv.get(alias)).value;
      const forgotten = { op: "delete", key: sourceKeys.seenBody(id, hash("sha256", body)) };
      await committer.commit({ checks: [], writes: [setRow(alias, { key, fingerprint }), forgotten] });
      assert.equal((await s.post(url, body, { ...headers, ...sign(body) })).status, 200);
      assert.equal((await s.events()).length, i + 1);
    }
  }),
);
