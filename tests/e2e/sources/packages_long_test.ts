/** The providers' own packages sign what a source receives, and verify what it forwards (`handlers.mjs`). */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { requireNode } from "../../../tools/test/nodes.ts";
import { inFolder } from "../../support/folder.ts";
import { freePort } from "../../support/free_port.ts";
import { hosted } from "../../support/hosted.ts";
import { runCommands } from "../../support/toolchains.ts";
import { eventually } from "../../support/within.ts";
import { expecting, type Json, listAll, makeApi } from "../process/support/api.ts";
import { Process, spawnUnread } from "../process/support/process.ts";
import { createSource } from "./support.ts";

/** See docs/decisions/sources.md. */
const PACKAGES = "stripe@23.4.0 @octokit/webhooks@14.4.0 @octokit/webhooks-methods@6.0.0 " +
  "@octokit/webhooks-examples@7.6.1 @shopify/shopify-api@15.0.0 @slack/bolt@5.2.0 " +
  "standardwebhooks@1.4.2 svix@2.8.0 express@5.3.0";
const [SECRET, SECOND_SECRET, WRONG_SECRET] = ["a", "b", "c"].map((c) => `whsec_${btoa(c.repeat(24))}`) as [
  string,
  string,
  string,
];
const PAST_TOLERANCE_MS = 360_000, FORM = { "content-type": "application/x-www-form-urlencoded" };

interface Sender {
  provider: string;
  /** The name of its signer in `handlers.mjs`. Default: the provider. */
  signer?: string;
  /** The event's type, after the source's name. */
  type: string;
  body(id: string): string;
  headers?(id: string): Record<string, string>;
}

/** Parsing and writing it again would change its bytes. */
const json = (fields: object): string => `${JSON.stringify({ ...fields, text: "Zoë & 🎉" }, null, 2)}\n`;
const form = (fields: object): string => `payload=${encodeURIComponent(json(fields))}`;
const paid = {
  type: "invoice.paid",
  body: (id: string) => json({ id, object: "event", type: "invoice.paid" }),
};
const github = (id: string, name = "issues") => ({ "x-github-delivery": id, "x-github-event": name });
const opened = { provider: "github", type: "issues.opened" };
const shopify = (prefix: string, more: object): Omit<Sender, "type"> => ({
  provider: "shopify",
  body: (id) => json({ id }),
  headers: (id) =>
    Object.fromEntries(
      Object.entries({
        "webhook-id": id,
        "shop-domain": "shop.example.com",
        "api-version": "2026-07",
        ...more,
      })
        .map(([name, value]) => [prefix + name, value]),
    ),
});

/** By the path of the handler. */
const SENDERS: Record<string, Sender> = {
  stripe: {
    provider: "stripe",
    ...paid,
    headers: () => ({ "content-type": "application/json; charset=utf-8" }),
  },
  standard: { provider: "standard", ...paid },
  svix: { provider: "standard", signer: "svix", ...paid },
  github: { ...opened, body: () => json({ action: "opened" }), headers: github },
  github_form: {
    ...opened,
    body: (id) => form({ id, action: "opened" }),
    headers: (id) => ({ ...github(id), ...FORM }),
  },
  shopify: { ...shopify("x-shopify-", { topic: "orders/create" }), type: "orders/create" },
  shopify_events: {
    ...shopify("shopify-", { topic: "Product", action: "update" }),
    signer: "shopify_events",
    type: "Product.update",
  },
  slack: {
    provider: "slack",
    type: "app_mention",
    body: (event_id) =>
      json({ type: "event_callback", event_id, event: { type: "app_mention", user: "U1" } }),
  },
  slack_form: {
    provider: "slack",
    type: "block_actions",
    body: (trigger_id) =>
      form({
        type: "block_actions",
        trigger_id,
        team: { id: "T1" },
        user: { id: "U1" },
        actions: [{ action_id: "approve" }],
      }),
    headers: () => FORM,
  },
};

/** Bolt cannot sign. */
function signAsSlack(body: string, secret: string, now: number): Record<string, string> {
  const t = String(Math.floor(now / 1_000)),
    hex = createHmac("sha256", secret).update(`v0:${t}:${body}`).digest("hex");
  return { "x-slack-request-timestamp": t, "x-slack-signature": `v0=${hex}` };
}

Deno.test("sources: the providers' packages", (t) =>
  inFolder(async (cwd) => {
    await Deno.copyFile(new URL("handlers.mjs", import.meta.url), `${cwd}/handlers.mjs`);
    await runCommands(
      `npm install --prefix . --prefer-offline --ignore-scripts --no-audit --no-fund ${PACKAGES}`,
      { cwd },
    );
    const PORT = String(freePort()), origin = `http://127.0.0.1:${PORT}`, direct = makeApi(PORT, null);
    await using app = new Process(
      spawnUnread([requireNode().path, "handlers.mjs"], { PORT, SECRET, SECOND_SECRET }, cwd),
    );
    await app.says(/Ready/);
    await using h = await hosted({ PM_ALLOWED_TARGETS: `127.0.0.1:${PORT}` });

    const control = (name: string, body: object) => expecting(200, direct("POST", `/test/${name}`, body));
    const sourceFor = (tenant: string, provider: string, path: string) =>
      createSource(h.call, tenant, origin + path, provider, [SECRET, SECOND_SECRET]);
    const skip = () => control("set", { skippedMs: h.skippedMs += PAST_TOLERANCE_MS, isDown: false });
    const handled = (id: string) => app.says(new RegExp(`"handled":"${id}"`));
    const requests = (url: string, count: number): Promise<Json[]> =>
      eventually(`${count} requests at ${url}`, () => {
        const lines = app.output.split("\n").slice(0, -1).filter((line) =>
          line.startsWith(`{"url":"${url}"`)
        );
        return lines.length >= count && lines.map((line) => JSON.parse(line));
      });
    async function send(path: string, sender: Omit<Sender, "type">, id: string, secret = SECRET) {
      const body = sender.body(id);
      const signature = sender.provider === "slack"
        ? signAsSlack(body, secret, Date.now() + h.skippedMs)
        : await control(sender.signer ?? sender.provider, { body, secret, id });
      return makeApi(h.env.PM_PORT!, null)("POST", path, body, { ...sender.headers?.(id), ...signature });
    }

    for (const [name, sender] of Object.entries(SENDERS)) {
      await t.step(`${name}: a late retry, a resend and both secrets verify`, async () => {
        const { provider } = sender, url = `/${name}?forwarded`, id = `${name}_1`, second = `${name}_2`;
        const { path, endpoint } = await sourceFor(name, provider, url);
        const arrival = async (nth: number, status: number, id: string): Promise<Json> => {
          const got = (await requests(url, nth))[nth - 1];
          assert.deepEqual([got.status, got.body], [status, sender.body(id)]);
          assert.deepEqual(got.headers, { ...got.headers, ...sender.headers?.(id) });
          await h.idle();
          return got;
        };
        const passes = async ({ body, headers: { "content-length": _, ...headers } }: Json, suffix = "") =>
          (await direct("POST", `/${name}${suffix}`, body, headers)).status === 200;

        await expecting(401, send(path, sender, id, WRONG_SECRET));
        await control("set", { isDown: true });
        const event = await expecting(200, send(path, sender, id)), first = await arrival(1, 500, id);
        assert.equal((await h.get(`/v1/events/${event.id}`)).type, `${provider}.${sender.type}`);
        await control("set", { isDown: false });
        assert.ok(await passes(first), "the first attempt was valid at its time");
        assert.ok(!await passes({ ...first, body: first.body.replace("Zo", "Jo") }), "the handler verifies");

        await skip();
        assert.equal(
          await passes(first),
          ["github", "shopify"].includes(provider),
          "a signed timestamp expires",
        );
        await arrival(2, 200, id);
        await skip();
        await expecting(202, h.call("POST", `/v1/webhooks/${endpoint}/resend`, { event_ids: [event.id] }));
        await arrival(3, 200, id);

        await expecting(200, send(path, sender, second, SECOND_SECRET));
        const last = await arrival(4, 200, second);
        await handled(second);
        if (["stripe", "standard"].includes(provider)) {
          assert.ok(await passes(last, "/second"), "both secrets sign");
        }
      });
    }

    await t.step("Slack's challenge is echoed only if it is signed, and is no event", async () => {
      const { path } = await sourceFor("challenge", "slack", "/slack");
      const sender = {
        provider: "slack",
        body: (challenge: string) => json({ type: "url_verification", challenge }),
      };
      await expecting(401, send(path, sender, "3eZbrw1a", WRONG_SECRET));
      const { status, text } = await send(path, sender, "3eZbrw1a");
      assert.deepEqual([status, text], [200, "3eZbrw1a"]);
      assert.deepEqual(await listAll(h.call, "/v1/tenants/challenge/events"), []);
    });

    await t.step(
      "GitHub's examples keep their bytes and verify, and filters and search see their fields",
      async () => {
        const file = `${cwd}/node_modules/@octokit/webhooks-examples/api.github.com/index.json`;
        const all: Json[] = JSON.parse(await Deno.readTextFile(file))
          .flatMap(({ name, examples }: Json) => examples.map((data: Json) => ({ name, data })))
          .map((one: Json, i: number) => ({
            ...one,
            id: `example-${i}`,
            body: JSON.stringify(one.data, null, i % 3) + "\n".repeat(i % 2),
          }));
        assert.equal(all.length, 329);
        const { path } = await sourceFor("examples", "github", "/github?all");
        const filtered = {
          source: "github",
          url: `${origin}/github?filtered`,
          filter: { sender: { login: "Codertocat" } },
        };
        await expecting(201, h.call("POST", "/v1/tenants/examples/webhooks", filtered));
        for (const one of all) {
          const sender = {
            provider: "github",
            body: () => one.body,
            headers: (id: string) => github(id, one.name),
          };
          one.event = (await expecting(200, send(path, sender, one.id))).id;
        }
        const some = (test: (one: Json) => boolean): Json[] => {
          assert.ok(all.some(test) && !all.every(test));
          return all.filter(test);
        };
        for (
          const [query, wanted] of Object.entries({
            all,
            filtered: some(({ data }) => data.sender?.login === "Codertocat"),
          })
        ) {
          await h.idle();
          const got = await requests(`/github?${query}`, wanted.length);
          assert.deepEqual(
            got.map((
              { headers, status, body },
            ) => [headers["x-github-delivery"], headers["x-github-event"], status, body]).sort(),
            wanted.map(({ id, name, body }) => [id, name, 200, body]).sort(),
          );
        }
        for (const { id } of all) await handled(id);
        const found = await listAll(h.call, "/v1/tenants/examples/events?q=login:Octocoders");
        assert.deepEqual(
          found.map(({ id }) => id).sort(),
          some(({ body }) => /octocoders/i.test(body)).map(({ event }) => event).sort(),
        );
      },
    );
  }));
