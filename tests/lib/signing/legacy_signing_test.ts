/** Signatures of other systems: each as its own documentation says it must come out. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { legacyGiven } from "../../../actors/accounts/model/legacy_signature.ts";
import { legacySigner } from "../../../lib/signing/legacy_signing.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const sign = (given: unknown, timestamp: number, body: string) =>
  legacySigner(legacyGiven.parse(given))(timestamp, bytes(body));

Deno.test("legacy signature: GitHub's own example", () => {
  const given = {
    header: "x-hub-signature-256",
    value: "sha256={hex}",
    secret: "It's a Secret to Everybody",
  };
  assert.deepEqual(sign(given, 0, "Hello, World!"), {
    "x-hub-signature-256": "sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17",
  });
});

Deno.test("legacy signature: Slack's own example, with the time in a header of its own", () => {
  const given = {
    header: "x-slack-signature",
    value: "v0={hex}",
    signs: "v0:{timestamp}:{body}",
    timestamp_header: "x-slack-request-timestamp",
    secret: "8f742231b10e8888abcd99yyyzzz85a5",
  };
  const body = "token=xyzz0WbapA4vBCDEFasx0q6G&team_id=T1DC2JH3J&team_domain=testteamnow" +
    "&channel_id=G8PSS9T3V&channel_name=foobar&user_id=U2CERLKJA&user_name=roadrunner" +
    "&command=%2Fwebhook-collect&text=&response_url=https%3A%2F%2Fhooks.slack.com%2Fcommands%2FT1DC2JH3J" +
    "%2F397700885554%2F96rGlfmibIGlgcZRskXaIFfN&trigger_id=398738663015.47445629121.803a0bc887a14d10d2c447fce8b6703c";
  assert.deepEqual(sign(given, 1_531_420_618, body), {
    "x-slack-signature": "v0=a2114d57b48eac39b9ad189dd8316235a7b4a8d21a10bd27519666489c69b503",
    "x-slack-request-timestamp": "1531420618",
  });
});

Deno.test("legacy signature: Stripe, Shopify, and older hashes", () => {
  const hmac = (algorithm: string, text: string) => createHmac(algorithm, "s3cret").update(text);
  const table: [name: string, given: object, value: string][] = [
    [
      "Stripe",
      { value: "t={timestamp},v1={hex}", signs: "{timestamp}.{body}" },
      `t=17,v1=${hmac("sha256", "17.{}").digest("hex")}`,
    ],
    ["Shopify", { value: "{base64}" }, hmac("sha256", "{}").digest("base64")],
    ["SHA-1", { value: "sha1={hex}", algorithm: "sha1" }, `sha1=${hmac("sha1", "{}").digest("hex")}`],
    ["SHA-512", { value: "{hex}", algorithm: "sha512" }, hmac("sha512", "{}").digest("hex")],
  ];
  for (const [name, given, value] of table) {
    assert.deepEqual(
      sign({ header: "x-old", secret: "s3cret", ...given }, 17, "{}"),
      { "x-old": value },
      name,
    );
  }
});

Deno.test("legacy signature: the guide's formats are accepted, and sign as those systems do", async () => {
  const guide = await Deno.readTextFile(new URL("../../../docs/guides/move-in.md", import.meta.url));
  const rows = [...guide.matchAll(/^\| (\w.*?) +\| `(.+?)` +\| `(.+?)` +\| `(.+?)` +\|$/gm)].slice(1);
  assert.equal(rows.length, 6);
  const body = '{"type":"order.paid"}';
  const signed = Object.fromEntries(rows.map(([, system, header, value, signs]) => {
    const timestamp_header = system === "Slack" ? "x-slack-request-timestamp" : null;
    const given = { header, value, signs, timestamp_header, secret: "old-secret" };
    return [system, sign(given, 17, body)[header!]];
  }));
  const hmac = (text: string) => createHmac("sha256", "old-secret").update(text);
  assert.equal(signed.GitHub, `sha256=${hmac(body).digest("hex")}`);
  assert.equal(signed.Shopify, hmac(body).digest("base64"));
  assert.equal(signed.Stripe, `t=17,v1=${hmac(`17.${body}`).digest("hex")}`);
});
