/** Ids and bodies as they are pasted and saved: nothing is silently taken for something else. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { ExternalId } from "../../../../lib/ids.ts";
import { tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import { refused, URL_OK, withApi } from "../support.ts";
import { paid, shop } from "./support.ts";

const LOOKALIKES = [
  ["customer_42 ", /ends with a space/],
  [" customer_42", /starts with a space/],
  ["customer_42\u00a0", /ends with a no-break space/],
  ["customer_42\r", /ends with a carriage return/],
  ["\ufeffcustomer_42", /starts with a byte order mark/],
  ["customer\u200b_42", /holds a zero-width space/],
  ["customer\u200d_42", /holds an invisible character \(U\+200D\)/],
  ["customer_42\u202c", /ends with an invisible character/],
] as const;

Deno.test(
  "tenants: no route creates a tenant whose id looks like another one, and each names the character",
  withApi(async (api) => {
    const { call } = await shop(api);
    const unnamed = (await call("POST", "/v1/tenants", { slug: "unnamed", name: "Unnamed" })).body.id;
    for (const [id, cause] of LOOKALIKES) {
      const path = `/v1/tenants/${encodeURIComponent(id)}`;
      for (
        const answer of [
          await call("POST", "/v1/events", paid({ tenant: id })),
          await call("PUT", path, {}),
          await call("POST", "/v1/tenants", { slug: "new", name: "New", external_id: id }),
          await call("PATCH", `/v1/tenants/${unnamed}`, { external_id: id }),
          await call("POST", `${path}/portal-links`, { mode: "read" }),
        ]
      ) {
        refused(answer, 400, "invalid_request");
        assert.match(answer.body.error.message, cause);
      }
      assert.match((await call("GET", path)).body.error.message, cause);
      const endpoint = await call("POST", `${path}/webhooks`, { url: URL_OK, events: ["*"] });
      assert.match(endpoint.body.error.message, cause);
    }
    assert.equal((await call("GET", "/v1/tenants")).body.data.length, 2);
    assert.match(
      (await call("POST", "/v1/events", paid({ tenant: "customer_42 " }))).body.error.fix,
      /"customer_42"/,
    );
  }),
);

Deno.test(
  "tenants: one that an earlier release stored with a space keeps working, and so do ids in any script",
  withApi(async (api) => {
    const { call, tenant } = await shop(api);
    await api.kv.set(tenantKeys.tenantExternal({ level: "platform" }, "old " as ExternalId), tenant);
    assert.equal((await call("POST", "/v1/events", paid({ tenant: "old " }))).body.tenant_id, tenant);
    assert.equal((await call("PUT", "/v1/tenants/old%20", { name: "Old" })).body.id, tenant);
    for (const id of ["Acme Ltd", "Köln", "می\u200cخواهم", "shop ❤\ufe0f", "👩\u200d💻", "രാമന്\u200d"]) {
      assert.equal((await call("POST", "/v1/events", paid({ tenant: id }))).status, 201, id);
      const { fix } = (await call("POST", "/v1/events", paid({ tenant: `${id} ` }))).body.error;
      assert.ok(fix.includes(`"${id}"`), fix);
    }
  }),
);

Deno.test(
  "bodies: a BOM and CRLF give the event of a clean body, and other encodings are named",
  withApi(async (api) => {
    const { key, call } = await shop(api);
    const send = async (body: Buffer, type = "application/json") => {
      const headers = { authorization: `Bearer ${key}`, "content-type": type };
      const init = { method: "POST", headers, body: new Uint8Array(body) };
      return await (await api.fetch(new Request("http://api.pylota.dev/v1/events", init))).json();
    };
    for (const data of ["Köln", "Köln".repeat(5_000)]) {
      const text = JSON.stringify(paid({ data }), null, 2).replaceAll("\n", "\r\n");
      const read = await call("GET", `/v1/events/${(await send(Buffer.from(`\ufeff${text}`))).event.id}`);
      assert.ok(read.text.endsWith(`"data":"${data}"}`) && !read.text.includes("\ufeff"));
      for (const wide of [`\ufeff${text}`, JSON.stringify(paid())]) {
        const { message, fix } = (await send(Buffer.from(wide, "utf16le"))).error;
        assert.match(`${message} ${fix}`, /encoding may be UTF-16.* Send .* UTF-8/);
      }
      assert.match(
        (await send(Buffer.from(text, "latin1"))).error.message,
        /line 4, column 13: .*Windows-1252/,
      );
      assert.match(
        (await send(Buffer.from(text), "application/json; charset=latin1")).error.message,
        /latin1/,
      );
    }
    const ascii = await send(Buffer.from(JSON.stringify(paid())), "application/json; charset=ISO-8859-1");
    assert.equal(ascii.event.type, "order.paid");
  }),
);

Deno.test(
  "bodies: an empty one is named as the cause of its missing fields",
  withApi(async (api) => {
    const { call } = await shop(api);
    assert.match((await call("POST", "/v1/events", "")).body.error.fix, /body is empty/);
    assert.doesNotMatch((await call("POST", "/v1/events", {})).body.error.fix, /body is empty/);
  }),
);

Deno.test(
  "tenants: a slug in place of an id creates no second tenant, and each advice of the refusal works",
  withApi(async (api) => {
    const { call } = await shop(api);
    const send = (tenant: string) => call("POST", "/v1/events", paid({ tenant }));
    const { id } = (await call("POST", "/v1/tenants", { slug: "globex", name: "Globex" })).body;
    await call("POST", "/v1/tenants", { slug: "initech", name: "Initech", external_id: "cus_7" });
    for (
      const answer of [
        await send("globex"),
        await call("POST", "/v1/tenants/globex/portal-links", { mode: "read" }),
      ]
    ) {
      refused(answer, 400, "invalid_request");
      assert.ok(answer.body.error.fix.includes(`PATCH /v1/tenants/${id}`));
    }
    assert.match((await send("initech")).body.error.fix, /"cus_7"/);
    const batch = await call("POST", "/v1/events/batch", {
      events: [paid({ tenant: "globex" }), paid({ tenant: id })],
    });
    assert.deepEqual(batch.body.data.map(({ error }: { error?: unknown }) => Boolean(error)), [
      true,
      false,
    ]);
    assert.equal((await call("GET", "/v1/tenants")).body.data.length, 3);

    await call("PATCH", `/v1/tenants/${id}`, { external_id: "globex" });
    assert.equal((await send("globex")).body.tenant_id, id);
    const other = (await call("PUT", "/v1/tenants/initech", {})).body.id;
    assert.equal((await send("initech")).body.tenant_id, other);
    for (const name of ["Ann.Lee", "ann-lee"]) assert.equal((await send(name)).status, 201, name);
  }),
);
