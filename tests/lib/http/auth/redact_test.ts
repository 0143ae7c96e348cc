/** A response that repeats a secret, in whatever spelling. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { redactor } from "../../../../lib/http/auth/redact.ts";
import { maskUserinfo } from "../../../../lib/http/auth/userinfo.ts";
import { HOOK, reply } from "./support.ts";
import { world } from "../../../support/world.ts";

Deno.test("redact: a secret is hidden however it is escaped, wrapped or cut", () => {
  const secret = 'p+/ "ä&=', long = "eyJhbGciOi.0123456789abcdefghij.KLMNOPQRSTUV";
  const redact = redactor([secret, long, "pw", ""]);
  const table: [reason: string, text: string, shown: string][] = [
    ["plain, twice", `<${secret}><${secret}>`, "<***><***>"],
    ["JSON", '<p\\u002B\\/ \\"\\u00e4\\u0026\\u003d>', "<***>"],
    ["HTML", "<p&#43;&#x2F; &quot;ä&amp;=>", "<***>"],
    ["a URL", `<${encodeURIComponent(secret)}>`, "<***>"],
    ["a form", new URLSearchParams({ s: secret, t: "1" }).toString(), "s=***&t=1"],
    ["a header read as Latin-1", `<${Buffer.from(secret).toString("latin1")}>`, "<***>"],
    ["shortened", `<${long.slice(0, 20)}…>`, "<***…>"],
    ["wrapped", `${long.slice(0, 22)}\n${long.slice(22)}.`, "***\n***."],
    ["at the end of a cut body", `token ${long.slice(0, 5)}`, "token ***"],
    ["a short one as a word", "ann:pw is upward", "ann:*** is upward"],
    ["nothing", '{"error":"100% &amp; \\u00e4"}', '{"error":"100% &amp; \\u00e4"}'],
  ];
  for (const [reason, text, shown] of table) assert.equal(redact(text), shown, reason);
});

Deno.test("redact: a long token is hidden whole, and so is any line of it", () => {
  const token = Array.from({ length: 3_000 }, (_, i) => `${i}.`).join(""), redact = redactor([token]);
  for (const [from, to] of [[0, undefined], [0, 12], [5_001, 5_077], [-12, undefined]]) {
    assert.equal(redact(`<${token.slice(from, to)}>`), "<***>", `from ${from}`);
  }
});

Deno.test("redact: a test's result does not repeat the endpoint's own headers", () =>
  world(async (w) => {
    const { id } = await w.endpoint(null, HOOK, { headers: { "x-api-key": "0123456789" } });
    w.net.at(HOOK, ({ headers }) => reply(200, `key ${headers["x-api-key"]}!`));
    assert.equal((await w.done(w.first.system.deliveries.test(id))).answer, "key ***!");
  }));

Deno.test("redact: a URL that is shown again has no password, also when it is not valid", () => {
  const table = [
    ["https://ann:pw@a.example.com/x@y", "https://***@a.example.com/x@y"],
    ["https://ann:12/p#w@a.example.com/", "https://***@a.example.com/"],
    ["https://ann:p@ss/word@a.example.com/", "https://***@a.example.com/"],
    ["ann:pw@a.example.com", "***@a.example.com"],
    ["https://a.example.com:8443/x@y", "https://a.example.com:8443/x@y"],
    ["http://localhost:3000/x@y", "http://localhost:3000/x@y"],
  ] as const;
  for (const [text, shown] of table) assert.equal(maskUserinfo(text), shown);
});
