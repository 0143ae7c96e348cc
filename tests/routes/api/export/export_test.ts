/** Exports of attempts and of the audit log: all pages, the list's filters, the key's reach, and what is missing. */
import assert from "node:assert/strict";
import { realTimers } from "../../../../lib/runtime/ports.ts";
import { MAX_EXPORT_MS } from "../../../../routes/api/export/limits.ts";
import { PageScheduler } from "../../../../routes/api/export/page_scheduler.ts";
import { type Api, refused, URL_OK, withApi, world } from "../support.ts";
import { signedIn } from "../../console/support.ts";
import { withWatchedApi } from "../../server/isolation/watched_api.ts";
import { jsonLines, orders, withAttempts } from "./support.ts";
import { followed } from "../../console/endpoint/support.ts";

const open = async (api: Api, key: string, path: string) =>
  (await api.fetch(
    new Request(`http://api.pylota.dev${path}`, { headers: { authorization: `Bearer ${key}` } }),
  ))
    .body!.pipeThrough(new TextDecoderStream()).getReader();

Deno.test(
  "export: an endpoint's attempts come with their owners, over all pages, and a cut is in the last line",
  withWatchedApi(async (api, kv) => {
    const { lone, loneKey: key } = await world(api), owners = orders(130);
    const path = `/v1/webhooks/${await withAttempts(api, key, lone, owners)}/deliveries`;
    const rows = async (query: string) =>
      jsonLines((await api.call("GET", `${path}/export?format=jsonl&${query}`, { key })).text);
    assert.equal((await api.call("GET", path, { key })).body.data[0].owner_id, "order-129");
    assert.deepEqual((await rows("max_rows=130")).map((row) => row.owner_id), owners.toReversed());
    assert.equal((await rows("status=failed")).length, 65);

    const cut = await rows("max_rows=100"), { error } = cut.pop();
    assert.deepEqual([cut.length, error.code], [100, "export_truncated"]);
    const rest = await rows(`before=${/\d{4}-\S+Z/.exec(error.fix)![0]}`);
    assert.equal(new Set([...cut, ...rest].map(({ id }) => id)).size, 130, "the advice leads to the rest");

    refused(await api.call("GET", `${path}/export?format=xlsx`, { key }), 400, "invalid_request", ["format"]);
    const csv = await api.call("GET", `${path}/export`, { key });
    assert.match(csv.headers.get("content-disposition")!, /^attachment; filename="deliveries-[\w-]+\.csv"$/);
    assert.equal(csv.text.split("\r\n").length, 1 + 130 + 1);

    const slow = await open(api, key, `${path}/export`);
    await slow.read();
    api.now += MAX_EXPORT_MS + 1;
    let text = "";
    for (let part; !(part = await slow.read()).done;) text += part.value;
    assert.match(text, /"EXPORT INCOMPLETE: Cannot export all rows: an export may take 10 minutes/);

    const request = new Request(`http://api.pylota.dev${path}/export`, {
      headers: { authorization: `Bearer ${key}` },
    });
    const broken = (await api.fetch(request)).body!.getReader();
    await broken.read();
    kv.beforeRead = () => {
      throw new Error("the store is gone");
    };
    assert.match(
      new TextDecoder().decode((await broken.read()).value),
      /INCOMPLETE: .* failed after 100 rows/,
    );
    await assert.rejects(broken.read());
  }),
);

Deno.test(
  "export: failed attempts and the audit log hold what the key reaches, by API, console and portal",
  withApi(async (api) => {
    const { p, q, platform, identityKey } = await world(api);
    const endpoint = await withAttempts(api, p.key, p.tenant, ["p-0", "p-1", "p-2"]);
    await withAttempts(api, q.key, q.tenant, ["q-0"]);
    const owners = (text: string) => jsonLines(text).map((row) => row.owner_id);
    const failed = async (key: string, query = "") =>
      owners((await api.call("GET", `/v1/export/failed-attempts?format=jsonl${query}`, { key })).text);
    assert.deepEqual(await failed(platform), ["q-0", "p-2", "p-0"]);
    assert.deepEqual(await failed(platform, `&tenant_id=${q.tenant}`), ["q-0"]);
    assert.deepEqual(await failed(p.key), ["p-2", "p-0"]);
    assert.deepEqual(await failed(q.tenantKey), ["q-0"]);
    assert.deepEqual(await failed(identityKey), [null, null], "the owners of other identities' events");

    const operator = await signedIn(api, platform), portal = await signedIn(api, p.tenantKey);
    const link = await api.call("POST", `/v1/tenants/${p.tenant}/portal-links`, {
      key: p.key,
      body: { mode: "read" },
    });
    portal.cookies.clear();
    await portal.enter(link.body.url);
    /** Follows the page's own link. */
    const download = async (visitor: typeof portal, page: string, list = ""): Promise<string> => {
      const [, href] = new RegExp(`href="([^"]*${list}/export[^"]*format=jsonl)"`).exec(
        (await followed(visitor, page)).text,
      )!;
      return (await visitor.get(href!.replaceAll("&amp;", "&"))).text;
    };
    for (const visitor of [operator, portal]) {
      const deliveries = `/console/endpoints/${endpoint}/deliveries?status=succeeded`;
      assert.deepEqual(owners(await download(visitor, `/console/${p.tenant}/events`, "attempts")), [
        "p-2",
        "p-0",
      ]);
      assert.deepEqual(owners(await download(visitor, deliveries)), ["p-1"]);
      assert.match((await followed(visitor, deliveries)).text, /class="clip">p-1\b/);
    }
    const audit = jsonLines(await download(operator, `/console/${p.tenant}/audit?action=webhook.created`));
    assert.deepEqual(audit.map(({ subject }) => subject), [endpoint]);
  }),
);

Deno.test(
  "export: the audit log has the names that its page shows, as text, and none that the key may not read",
  withApi(async (api) => {
    const { lone, platform } = await world(api);
    const { secret: key } = await api.key({ level: "tenant", tenant_id: lone, name: "=Deploy" });
    const { secret: auditor } = await api.key({
      level: "tenant",
      tenant_id: lone,
      permissions: ["audit:read"],
    });
    const body = { url: URL_OK, events: ["*"], description: "@Till" };
    await api.call("POST", `/v1/tenants/${lone}/webhooks`, { key, body });
    const { name } = (await api.call("GET", `/v1/tenants/${lone}`, { key: platform })).body;
    const path = "/v1/export/audit-events?action=webhook.created";
    const { text } = await api.call("GET", path, { key });
    assert.match(text, /,"subject_name","actor_name","tenant_name",.*"changes"\r\n/);
    assert.ok(text.includes(`,"'@Till","'=Deploy","${name}","key",`), text);
    const [row] = jsonLines((await api.call("GET", `${path}&format=jsonl`, { key: auditor })).text);
    assert.deepEqual([row.subject_name, row.tenant_name], ["Endpoint", name]);
  }),
);

Deno.test("F1: exports read one page at a time, and tenants take turns", async () => {
  const scheduler = new PageScheduler({ timers: realTimers, now: () => 0 }), steps: string[] = [];
  await Promise.all(["a", "a", "a", "a", "b"].map((tenant) =>
    scheduler.run(tenant, async () => {
      steps.push(tenant);
      await Promise.resolve();
      steps.push("/");
    })
  ));
  assert.equal(steps.join(""), "a/a/b/a/a/");
});

Deno.test(
  "export: the values in the query of an endpoint's URL are masked",
  withApi(async (api) => {
    const { lone, loneKey: key } = await world(api), id = await withAttempts(api, key, lone, orders(1));
    const url = `${URL_OK}?token=hush1&hush2&sig=hush3=?x&hush4==`;
    assert.equal((await api.call("PATCH", `/v1/webhooks/${id}`, { key, body: { url } })).status, 200);
    for (const path of [`/v1/webhooks/${id}/deliveries/export`, "/v1/export/failed-attempts"]) {
      for (const format of ["csv", "jsonl"]) {
        const { text } = await api.call("GET", `${path}?format=${format}`, { key });
        assert.ok(text.includes(`${URL_OK}?token=***&***&sig=***&***`) && !text.includes("hush"), text);
      }
    }
  }),
);
