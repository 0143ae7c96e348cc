/** An event's own headers: what is refused, who wins a name, and how queues carry them. */
import assert from "node:assert/strict";
import { fixtureOf, withEndpoint } from "../../lib/destinations/support.ts";
import { test, urlOf } from "./payload_versions/support.ts";
import { returning } from "./transform/code.ts";

const numbered = (count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`X-${i}`, `${i}`]));

test("event headers: a refusal names the header and never its value", async (s) => {
  const reserved =
    "Webhook-Signature svix-id webhook_api_version Authorization Cookie Host Content-Type X-Amz-Acl X-Forwarded-For";
  for (
    const [headers, says] of [
      ...reserved.split(" ").map((name) => [{ [name]: "hidden" }, `headers.${name} is reserved`]),
      [{ "X-A": "hidden\r\nb: c" }, "headers.X-A must be visible ASCII"],
      [{ "X-A": 7 }, "headers.X-A must be a string"],
      [{ "X-A": "1", "x-a": "2" }, "headers.x-a is given twice"],
      [{ "X-A": "hidden".repeat(700) }, "headers.X-A is over 4096"],
      [{ ["__proto__"]: null }, "headers.__proto__"],
      [numbered(21), "headers must be at most 20"],
      ["hidden", "headers must be an object"],
    ]
  ) {
    const message = await s.refused(400, "POST", "/v1/events", s.event({ headers }));
    assert.ok(message.includes(says) && !message.includes("hidden"), message);
  }
});

test("event headers: an endpoint's headers, old signature and code keep their names", async (s) => {
  await s.endpoint("e", {
    headers: { "X-Key": "endpoint" },
    legacy_signature: { header: "X-Old", value: "{hex}", secret: "old" },
    transformation: { code: returning('{ body: {}, headers: { "X-Code": "code" } }') },
  });
  await s.send([], {
    headers: Object.fromEntries(
      ["x-KEY", "X_Key", "X-Old", "X-Code", "X-Shop"].map((name) => [name, "event"]),
    ),
  });
  const [{ headers }] = s.w.net.received;
  assert.deepEqual(Object.keys(headers).filter((name) => headers[name] === "event"), ["x-shop"]);
  assert.deepEqual([headers["x-key"], headers["x-code"]], ["endpoint", "code"]);
});

test("event headers: attempts that share a stored response each show their own", async (s) => {
  const path = await s.endpoint("e"), shown = [];
  s.w.net.at(urlOf("e"), 500);
  for (const headers of [{ "X-Shop": "1" }, { "X-SHOP": "2" }, {}]) await s.send([], { headers });
  await s.w.advance(2_000);
  for (const { id } of (await s.ok("GET", `${path}/deliveries`)).data) {
    const { request } = await s.ok("GET", `${path}/deliveries/${id}`);
    shown.unshift([
      Object.entries(request.headers).filter(([name]) => /shop/i.test(name)).join(),
      request.header_spellings,
    ]);
  }
  assert.deepEqual(shown, [["x-shop,1", ["X-Shop"]], ["x-shop,2", ["X-SHOP"]], ["", undefined]]);
});

for (
  const [kind, settings, headers, own, overflow] of [
    ["sqs", {}, numbered(6), numbered(6), undefined],
    ["sqs", {}, numbered(7), numbered(5), { "X-5": "5", "X-6": "6" }],
    ["sqs", { headers: numbered(5) }, { a: "1", b: "2" }, numbered(5), { a: "1", b: "2" }],
    ["sns", {}, { "AWS.SNS.SMS.SenderID": "1", "a..b": "2", c: "3" }, { c: "3" }, {
      "AWS.SNS.SMS.SenderID": "1",
      "a..b": "2",
    }],
    ["s3", {}, { "X-Shop": "7", Expires: "0" }, { "x-shop": "7" }, { Expires: "0" }],
  ]
) {
  Deno.test(
    `event headers: ${kind} carries ${Object.keys(headers)} as attributes, and none is lost`,
    withEndpoint(await fixtureOf(kind), settings, async ({ send, messages }) => {
      await send([{ extras: { headers, forms: [] } }]);
      const [{ attributes }] = messages(), entries = Object.entries(attributes);
      assert.ok(entries.length <= 10);
      assert.deepEqual(Object.fromEntries(entries.filter(([name]) => !name.startsWith("webhook-"))), own);
      assert.equal(attributes["webhook-headers"], JSON.stringify(overflow));
    }),
  );
}
