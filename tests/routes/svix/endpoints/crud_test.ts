import assert from "node:assert/strict";
import { type Json, START, URL_OK } from "../../api/support.ts";
import { failed, invalidFields, succeeded } from "../support/api.ts";
import { pathOf, withApp } from "./support.ts";

const FULL = {
  uid: "main",
  description: "Orders",
  disabled: true,
  filterTypes: ["order.paid"],
  channels: ["eu"],
  rateLimit: 65_535,
  metadata: { team: "a" },
};

Deno.test(
  "an endpoint has both names of its fields; PATCH keeps what is absent, and PUT resets it",
  withApp(async (api) => {
    const made = await api.create({ ...FULL, version: 1, unknown: null }),
      time = new Date(START).toISOString();
    assert.match(made.id, /^ep_[A-Za-z0-9]{27}$/);
    const fixed = { id: made.id, url: URL_OK, version: 1, createdAt: time, updatedAt: time };
    assert.deepEqual(made, { ...fixed, ...FULL, eventTypes: ["order.paid"], throttleRate: 65_535 });
    const own = await api.v1("GET", pathOf(made));
    assert.deepEqual([own.body, own.svix_headers, own.enabled, own.disabled_reason], [
      "data",
      true,
      false,
      "manual",
    ]);
    for (const name of [made.id, "main", own.id]) {
      assert.deepEqual(succeeded(await api.ep("GET", `/${name}/`)), made);
    }

    assert.deepEqual(succeeded(await api.ep("PATCH", "/main", { url: null, disabled: null })), made);
    const nulls = { uid: null, eventTypes: null, channels: null, throttleRate: null };
    const empty = {
      ...fixed,
      ...nulls,
      filterTypes: null,
      rateLimit: null,
      description: "",
      metadata: {},
      disabled: false,
    };
    const cleared = { ...nulls, description: null, metadata: null, disabled: false };
    assert.deepEqual(succeeded(await api.ep("PATCH", "/main", cleared)), empty);
    assert.deepEqual(succeeded(await api.ep("PUT", `/${made.id}`, { url: URL_OK, ...FULL })), made);
    assert.deepEqual(succeeded(await api.ep("PUT", `/${made.id}`, { url: URL_OK })), empty);

    const all = await api.create({
      filterTypes: [],
      description: "",
      url: ` ${URL_OK}/a b/ä\n`,
    });
    assert.deepEqual([all.eventTypes, all.channels, all.url], [null, null, `${URL_OK}/a%20b/%C3%A4`]);
  }),
);

Deno.test(
  "a uid is unique in its application until its endpoint is deleted, and repeated PUTs create one endpoint",
  withApp(async (api) => {
    const puts = await Promise.all([1, 2, 3].map(() => api.ep("PUT", "/main", { url: URL_OK })));
    assert.deepEqual(puts.map(({ status }) => status).sort(), [200, 200, 201]);
    const [made, ...others] = succeeded(await api.ep("GET", "")).data;
    assert.deepEqual([made.uid, others], ["main", []]);
    const second = await api.create();
    for (const [method, path] of [["POST", ""], ["PUT", "/new"], ["PATCH", `/${second.id}`]] as const) {
      assert.match(
        failed(await api.ep(method, path, { url: URL_OK, uid: "main" }), 409, "conflict"),
        /this uid/,
      );
    }
    await api.app("other");
    for (const name of ["main", made.id]) {
      failed(await api.svix("DELETE", `/app/other/endpoint/${name}`), 404, "not_found");
    }
    succeeded(await api.ep("DELETE", "/main"), 204);
    for (const path of ["", "/secret", "/headers"]) {
      failed(await api.ep("GET", `/${made.id}${path}`), 404, "not_found");
    }
    await api.create({ uid: "main" });
  }),
);

Deno.test(
  "a list pages in both orders, also past an imported endpoint that was deleted",
  withApp(async (api) => {
    const svix_id = `ep_${"2".repeat(27)}`, first = await api.create();
    await api.v1("POST", "/tenants/acme/webhooks", { url: URL_OK, events: ["*"], svix_id });
    const last = await api.create();
    const page = async (query: string) => succeeded(await api.ep("GET", `?${query}`));
    const ids = async (query: string) => (await page(query)).data.map(({ id }: Json) => id);
    assert.deepEqual(await ids(""), [last.id, svix_id, first.id]);
    assert.deepEqual(await ids(`order=ascending&iterator=${svix_id}`), [last.id]);
    assert.deepEqual(await ids(`iterator=-${first.id}`), [last.id, svix_id]);
    const { iterator, done } = await page("limit=2");
    succeeded(await api.ep("DELETE", `/${svix_id}`), 204);
    assert.deepEqual([done, await ids(`iterator=${iterator}`)], [false, [first.id]]);
    assert.deepEqual(invalidFields(await api.ep("GET", "?iterator=x")), ["query.iterator"]);
  }),
);

Deno.test(
  "of two names with different values the changed one counts, and doubt is a 422",
  withApp(async (api) => {
    const paid = ["order.paid"], sent = ["order.sent"], fields = { eventTypes: paid, throttleRate: 5 };
    const read = await api.create({ ...fields, filterTypes: null, rateLimit: null });
    const table: [reason: string, method: string, body: Json, result: [Json, Json] | string][] = [
      ["the old names changed", "PUT", { ...read, filterTypes: sent, rateLimit: 9 }, [sent, 9]],
      ["the new names changed", "PUT", { ...read, eventTypes: sent, throttleRate: 9 }, [sent, 9]],
      ["one name was cleared", "PUT", { ...read, filterTypes: null, throttleRate: null }, [null, null]],
      ["null for what is left out", "PUT", { url: URL_OK, ...fields, filterTypes: null, rateLimit: null }, [
        paid,
        5,
      ]],
      ["a PATCH clears", "PATCH", { rateLimit: null, throttleRate: 5 }, [paid, null]],
      ["both changed", "PATCH", { rateLimit: 1, throttleRate: 2 }, "body.throttleRate"],
      [
        "read before another change",
        "PUT",
        { ...read, filterTypes: sent, updatedAt: "2020-01-01T00:00:00Z" },
        "body.eventTypes",
      ],
    ];
    for (const [reason, method, body, result] of table) {
      succeeded(await api.ep("PATCH", `/${read.id}`, fields));
      const answer = await api.ep(method, `/${read.id}`, body);
      if (typeof result === "string") assert.deepEqual(invalidFields(answer), [result], reason);
      else assert.deepEqual([succeeded(answer).filterTypes, answer.body.rateLimit], result, reason);
    }
  }),
);

Deno.test(
  "bad input is a 422 at the field that the request used, and creates nothing",
  withApp(async (api) => {
    await api.v1("PUT", "/event-types/order.old", { archived: true });
    const table: [fields: Json, location: string][] = [
      [{ url: undefined }, "url"],
      [{ url: "http://hooks.example.com/" }, "url"],
      [{ url: `${URL_OK}/${"a".repeat(2_048)}` }, "url"],
      [{ eventTypes: ["order.payed"] }, "eventTypes"],
      [{ filterTypes: ["order.paid", "endpoint.failing"] }, "filterTypes"],
      [{ eventTypes: ["order.old"] }, "eventTypes"],
      [{ eventTypes: ["order.*"] }, "eventTypes.0"],
      [{ eventTypes: ["order.paid"], filterTypes: ["order.sent"] }, "eventTypes"],
      [{ eventTypes: Array.from({ length: 501 }, (_, i) => `t${i}`) }, "eventTypes"],
      [{ rateLimit: 0 }, "rateLimit"],
      [{ throttleRate: 0.5 }, "throttleRate"],
      [{ uid: "ep_1" }, "uid"],
      [{ uid: "a b" }, "uid"],
      [{ channels: [..."abcdefghijk"] }, "channels"],
      [{ description: "x".repeat(2_001) }, "description"],
      [{ secret: btoa("s".repeat(23)) }, "secret"],
      [{ secret: btoa("s".repeat(76)) }, "secret"],
      [{ secret: `whsk_${btoa("s".repeat(64))}` }, "secret"],
      [{ headers: { "svix-id": "x" } }, "headers.svix-id"],
      [{ version: 0 }, "version"],
    ];
    for (const [fields, location] of table) {
      assert.deepEqual(invalidFields(await api.ep("POST", "", { url: URL_OK, ...fields })), [
        `body.${location}`,
      ]);
    }
    assert.deepEqual(succeeded(await api.ep("GET", "")).data, []);
  }),
);

Deno.test(
  "concurrent PUTs leave the fields of one request, not a mix",
  withApp(async (api) => {
    const first = { url: URL_OK, eventTypes: ["order.paid"], throttleRate: 1 };
    const bodies = [
      { ...first, url: `${URL_OK}/other`, description: "0" },
      { ...first, eventTypes: ["order.sent"], description: "1" },
      { ...first, throttleRate: 2, description: "2" },
    ];
    await api.create({ ...first, uid: "old" });
    for (const path of ["/old", "/new"]) {
      await Promise.all(bodies.map((body) => api.ep("PUT", path, body)));
      const { url, eventTypes, throttleRate, description } = succeeded(await api.ep("GET", path));
      assert.deepEqual({ url, eventTypes, throttleRate, description }, bodies[description]);
    }
  }),
);
