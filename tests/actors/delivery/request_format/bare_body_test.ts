/** An endpoint with `body: "data"` gets the producer's own bytes, wherever a request is made or shown. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { verifySigned } from "../../../../lib/signing/verify.ts";
import { type Json, refused } from "../../../routes/api/support.ts";
import { endpointRow } from "../../../support/rows.ts";
import { DATA, OTHER, scene, URL } from "./support.ts";
import { followed } from "../../../routes/console/endpoint/support.ts";

const TYPE = "webhook-event-type";

Deno.test(
  "O3: the data arrives byte for byte by every way in, while another endpoint gets the envelope",
  scene(async ({ w, tenant, call, create, send, eventText, bodies }) => {
    await create({ body: "data" });
    await create({ url: OTHER });
    const values = [
      DATA,
      `{ "long": "${"ä".repeat(100_000)}" }`,
      "[ ]",
      '"a \\"text\\""',
      "1e2",
      "null",
    ];
    for (const data of values) await send(data);
    await call("POST", "/v1/events/batch", `{"events":[ ${eventText(DATA)} ]}`);
    await call(
      "POST",
      `/v1/tenants/${tenant.id}/owners/o/events`,
      `{"data": ${DATA} ,"type":"order.paid"}`,
    );
    assert.deepEqual(bodies(), [...values, DATA, DATA]);
    const [bare] = w.net.to(URL), [whole] = w.net.to(OTHER);
    assert.deepEqual([bare!.headers[TYPE], bare!.headers["content-type"]], [
      "order.paid",
      "application/json",
    ]);
    assert.ok(
      whole!.body.startsWith(`{"id":"${bare!.id}"`) &&
        whole!.body.endsWith(`"data":${DATA}}`),
    );
    assert.deepEqual(
      Object.keys(whole!.headers).filter((name) => name === TYPE || /^svix/.test(name)),
      [],
    );
  }),
);

Deno.test(
  "bare body: v1a and a legacy signature sign what is sent, and a filter judges the data",
  scene(async ({ w, create, send }) => {
    const { public_key } = await create({
      body: "data",
      filter: { z: 1.5 },
      signature_versions: ["v1", "v1a"],
      legacy_signature: {
        header: "x-old",
        value: "{hex}",
        signs: "{body}",
        secret: "an old secret",
      },
    });
    await send('{"z":2}');
    await send();
    const [{ headers, timestamp }, ...others] = w.net.received as Json[];
    const request = {
      header: (name: string) => headers[name] ?? null,
      body: new TextEncoder().encode(DATA),
    };
    assert.ok(verifySigned([public_key], request, timestamp).ok);
    assert.equal(
      headers["x-old"],
      createHmac("sha256", "an old secret").update(DATA).digest("hex"),
    );
    assert.deepEqual(others, []);
  }),
);

Deno.test(
  "bare body: a change applies to the next retry, replay and recovery, and each attempt shows what it sent",
  scene(async ({ w, call, create, send, bodies, portal }) => {
    const { id } = await create(), base = `/v1/webhooks/${id}`;
    w.net.at(URL, (_, nth) => nth <= 2 ? 400 : 200);
    const event = await send();
    await call("PATCH", base, { body: "data", svix_headers: true });
    await w.advance(3 * MINUTE_MS);
    await call("POST", `${base}/replay`, { event_ids: [event] });
    await call("PATCH", base, { enabled: false });
    await send("[ 1 ]");
    await call("PATCH", base, { enabled: true });
    await call("POST", `${base}/recoveries`, {});
    await w.advance(5_000);
    assert.deepEqual(bodies().slice(1), [DATA, DATA, DATA, "[ 1 ]"]);

    await call("PATCH", base, { body: "envelope", svix_headers: false });
    assert.ok(!("body" in await endpointRow(w, id)), "a default is not stored");
    const attempts: Json[] = (await call("GET", `${base}/deliveries?event_id=${event}`)).data
      .reverse();
    const [first, second] = await Promise.all(
      attempts.map((one) => call("GET", `${base}/deliveries/${one.id}`)),
    );
    assert.deepEqual([first.sent_as.body, first.request.headers[TYPE]], [
      "envelope",
      undefined,
    ]);
    assert.deepEqual(second.sent_as, { body: "data", svix_headers: true });
    const { headers } = second.request; // the two failures share one stored exchange
    assert.deepEqual([
      headers[TYPE],
      headers["svix-id"],
      headers["svix-signature"],
    ], [
      "order.paid",
      event,
      "***",
    ]);
    const visitor = await portal();
    await call("PATCH", base, { body: "data" });
    assert.match(
      (await visitor.get(`/console/events/${event}`)).text,
      /Only its <code>data<\/code> is sent to/,
    );
    await call("PATCH", base, { body: "envelope" });
    for (const [i, { id: attempt }] of attempts.entries()) {
      const { text } = await followed(visitor, `/console/endpoints/${id}/deliveries/${attempt}`);
      assert.deepEqual([
        text.includes("api_version"),
        text.includes("svix-id:"),
      ], [i === 0, i > 0]);
      if (i === 1) {
        assert.match(
          text,
          /svix-id: evt_.*--data-raw &#39;\{ &quot;z&quot;: 1\.50,/s,
        );
      }
    }
  }),
);

Deno.test(
  "bare body: first attempts that share a row keep their format",
  scene(async ({ w, tenant, call, create }) => {
    const { id } = await create({ body: "data", svix_headers: true }),
      log = `/v1/webhooks/${id}/deliveries`;
    await w.append(tenant, 20);
    await w.advance(1_000);
    for (const attempt of (await call("GET", `${log}?limit=3`)).data) {
      assert.deepEqual((await call("GET", `${log}/${attempt.id}`)).sent_as, {
        body: "data",
        svix_headers: true,
      });
    }
  }),
);

Deno.test(
  "bare body: a test sends the example alone, and names the example's type",
  scene(async ({ w, call, create }) => {
    const { id } = await create({ body: "data" });
    await call("POST", `/v1/webhooks/${id}/test`);
    await call("POST", `/v1/webhooks/${id}/test`, { type: "order.paid" });
    assert.deepEqual(
      w.net.received.map((
        { body, headers },
      ) => [body, headers[TYPE], headers["webhook-test"]]),
      [
        ['{"message":"hello"}', "webhook.test", "true"],
        ['{"order":"ord_1"}', "order.paid", "true"],
      ],
    );
  }),
);

Deno.test(
  "raw events: a bare body is the string's text with its content type, also from the store and on the page",
  scene(async ({ w, tenant, call, create, bodies, portal }) => {
    const { id } = await create({ body: "data" }), xml = '<a b="ü">\n\\</a>';
    await create({ url: OTHER });
    const [event] = await w.append(tenant, [{
      data: xml,
      raw_type: "application/xml",
    }]);
    await w.advance(100);
    await call("POST", `/v1/webhooks/${id}/replay`, { event_ids: [event!.id] });
    const attempt = (await call("GET", `/v1/webhooks/${id}/deliveries`)).data
      .at(-1);
    const { text } = await followed(await portal(), `/console/endpoints/${id}/deliveries/${attempt.id}`);
    assert.match(
      text,
      /content-type: application\/xml.*--data-raw &#39;&lt;a b=/s,
    );
    await call("PUT", `/v1/webhooks/${id}/transformation`, {
      code: "export default (e) => ({ body: e.data })",
    });
    await w.append(tenant, [{ data: "", raw_type: "text/plain" }]);
    await w.advance(100);
    assert.deepEqual(
      w.net.to(URL).map(({ body, headers }) => [body, headers["content-type"]]),
      [
        [xml, "application/xml"],
        [xml, "application/xml"],
        ["", "text/plain"],
      ],
    );
    assert.equal(JSON.parse(bodies(OTHER)[0]!).data, xml);
    assert.equal(
      w.net.to(OTHER)[0]!.headers["content-type"],
      "application/json",
    );
  }),
);

Deno.test(
  "raw events: failures with the same response keep their own content types",
  scene(async ({ w, tenant, call, create }) => {
    const { id } = await create({ body: "data" }),
      log = `/v1/webhooks/${id}/deliveries`;
    w.net.at(URL, 500);
    for (const event of [{ data: "a", raw_type: "text/csv" }, {}]) {
      await w.append(tenant, [event]);
      await w.advance(1_000);
    }
    const types: string[] = [];
    for (const attempt of (await call("GET", log)).data) {
      types.push(
        (await call("GET", `${log}/${attempt.id}`)).request
          .headers["content-type"],
      );
    }
    assert.deepEqual(types, ["application/json", "text/csv"]);
  }),
);

Deno.test(
  "bare body: code gets the envelope, and data that it leaves alone goes out as the producer wrote it",
  scene(async ({ w, call, create, send }) => {
    const { id } = await create({ body: "data" });
    const table: [code: string, sent: string, data?: string][] = [
      ["({ body: e.data, headers: { 'x-type': e.type } })", DATA],
      ["({ body: e })", DATA],
      ["({ body: e })", '"text"', '"text"'],
      [
        "(e.data.a = 2, { body: e })",
        '{"a":2,"b":1.50}',
        '{ "a": 1, "b": 1.50 }',
      ],
      ["({ body: { type: e.type } })", '{"type":"order.paid"}'],
      [
        "({ body: e.data, contentType: 'application/x-www-form-urlencoded' })",
        "a=1",
        '{ "a": 1 }',
      ],
    ];
    for (const [code, sent, data] of table) {
      await call("PUT", `/v1/webhooks/${id}/transformation`, {
        code: `export default (e) => ${code}`,
      });
      await send(data);
      assert.equal(w.net.received.at(-1)!.body, sent, code);
    }
    assert.deepEqual([
      w.net.received.length,
      w.net.received[0]!.headers["x-type"],
    ], [
      table.length,
      "order.paid",
    ]);
    const code = "export default (e) => ({ body: e })";
    const { results } = await call(
      "POST",
      `/v1/webhooks/${id}/transformation/try`,
      { code },
    );
    assert.equal(results[0].output.body, '{ "a": 1 }');
  }),
);

Deno.test(
  "request format: other values are refused",
  scene(async ({ api, key, create }) => {
    const { id } = await create(),
      patch = (body: Json) => api.call("PATCH", `/v1/webhooks/${id}`, { key, body });
    refused(
      await patch({ body: "raw", svix_headers: "yes" }),
      400,
      "invalid_request",
      [
        "body",
        "svix_headers",
      ],
    );
    assert.equal(
      (await patch({ body: "envelope", svix_headers: false })).status,
      200,
      "a form sends both",
    );
  }),
);
