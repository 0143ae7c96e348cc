/** The parsers of providers' signatures, against fixed vectors and as properties. */
import assert from "node:assert/strict";
import { createHmac, generateKeyPairSync } from "node:crypto";
import { newSource } from "../../../actors/accounts/sources/input.ts";
import { TOLERANCE_MS } from "../../../lib/sources/signature_scheme.ts";
import { PROVIDER_NAMES } from "../../../lib/sources/providers.ts";
import { SignatureTemplate } from "../../../lib/sources/signature_template.ts";
import { fc } from "../../support/runs.ts";
import { bytes, keysOf, verdictOn } from "./support.ts";
import { SIGNED_AT, VECTORS } from "./vectors.ts";

const OTHER_PUBLIC_KEY = generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey
  .export({ format: "der", type: "spki" }).toString("base64");
const otherSecret = ({ provider }) =>
  ({ adyen: "ab".repeat(16), sendgrid: OTHER_PUBLIC_KEY })[provider] ?? "whsec_b3RoZXIgc2VjcmV0";
const vectorOf = (name, nth = 0) => VECTORS.filter(({ provider }) => provider === name)[nth];
const isToken = ({ signature }) => /token"|"authorization/.test(JSON.stringify(Object.keys(signature)));
/** Those whose signature is in a header, and covers the body. */
const overBody = VECTORS.filter((vector) => !isToken(vector) && !vector.signedInBody);
const own = (vector) => keysOf(vector, vector.secret);

Deno.test("source signatures: each provider's vector verifies, and is signed again to the same headers", async () => {
  assert.deepEqual([...new Set(VECTORS.map(({ provider }) => provider))], PROVIDER_NAMES);
  for (const vector of VECTORS) {
    const { provider, secret, signature, url } = vector, keys = own(vector), other = otherSecret(vector);
    const { signed, cause } = await verdictOn(keys, vector);
    assert.equal(cause, undefined, provider);
    assert.deepEqual(keys.sign(signed, bytes(vector.body), SIGNED_AT, url), signature, provider);
    if (provider !== "gitlab") {
      assert.ok((await verdictOn(keysOf(vector, other, secret), vector)).signed, provider);
    }
    assert.match((await verdictOn(keysOf(vector, other), vector)).cause, /does not (match|hold)/, provider);
    const isTimed = JSON.stringify(signature).includes(String(SIGNED_AT / 1_000));
    const { toleranceMs = isTimed ? TOLERANCE_MS : null } = vector;
    for (const [sign, cause] of [[1, /old/], [-1, /future/]]) {
      const edge = SIGNED_AT + sign * (toleranceMs === null ? 1e10 : sign > 0 ? toleranceMs : TOLERANCE_MS);
      assert.ok((await verdictOn(keys, vector, edge)).signed, provider);
      assert.match(
        (await verdictOn(keys, vector, edge + sign)).cause ?? "",
        toleranceMs ? cause : /^$/,
        provider,
      );
    }
  }
});

Deno.test("source signatures: an obsolete signature alone proves nothing", async () => {
  for (
    const [provider, name, cause] of [
      ["github", "x-hub-signature", /no X-Hub-Signature-256/],
      ["square", "x-square-signature", /no X-Square-HmacSha256-Signature/],
      ["hubspot", "x-hubspot-signature", /no X-HubSpot-Signature-v3/],
    ]
  ) {
    const vector = vectorOf(provider), signature = { [name]: vector.signature[name] };
    assert.match((await verdictOn(own(vector), { ...vector, signature })).cause, cause);
  }
});

Deno.test("source signatures: any body verifies once signed, and only with the secrets that signed it", async () => {
  const renewable = overBody.filter(({ provider }) => !["linear", "sendgrid"].includes(provider));
  const body = fc.oneof(fc.uint8Array(), fc.json().map(bytes), fc.webQueryParameters().map(bytes));
  await fc.assert(fc.property(fc.constantFrom(...renewable), body, async (vector, body) => {
    const url = "https://handler.example.com/a?b=%2F", other = otherSecret(vector);
    const { signed } = await verdictOn(own(vector), vector);
    const signature = keysOf(vector, vector.secret, other).sign(signed, body, SIGNED_AT, url);
    const request = { ...vector, signature, body, url };
    assert.ok((await verdictOn(own(vector), request)).signed);
    assert.equal(
      "signed" in await verdictOn(keysOf(vector, other), request),
      ["stripe", "standard", "gitlab", "polar"].includes(vector.provider),
    );
  }));
});

Deno.test("source signatures: no vector verifies with a signed character changed, in its body or its URL", async () => {
  const changed = (text, at) => text.slice(0, at) + (text[at] === "7" ? "8" : "7") + text.slice(at + 1);
  for (const vector of VECTORS.filter((one) => !isToken(one))) {
    const { provider, body, url = "", signedInBody = [body] } = vector;
    for (const text of signedInBody) {
      for (let at = body.indexOf(text), end = at + text.length; at < end; at++) {
        assert.ok(
          (await verdictOn(own(vector), { ...vector, body: changed(body, at) })).cause,
          `${provider} ${at}`,
        );
      }
    }
    for (let at = 0; at < url.length; at++) {
      assert.ok(
        (await verdictOn(own(vector), { ...vector, url: changed(url, at) })).cause,
        `${provider} ${at}`,
      );
    }
  }
});

Deno.test("source signatures: a changed, cut or arbitrary header is refused, and its cause does not quote it", async () => {
  const edit = fc.oneof(
    fc.nat().map((n) => (text) => text.slice(0, n % text.replace(/=+$/, "").length)),
    // The last character of base64 has bits that mean nothing.
    fc.nat().map((n) => (text) =>
      [...text].map((char, i) => i !== n % Math.max(1, text.length - 3) ? char : char === "1" ? "2" : "1")
        .join("")
    ),
    fc.string({ unit: "binary" }).map((junk) => () => `${junk}canary`),
  );
  const inHeaders = fc.constantFrom(...VECTORS.filter(({ signedInBody }) => !signedInBody));
  await fc.assert(
    fc.property(inHeaders, fc.nat(), edit, async (vector, n, edited) => {
      const spare = vector.provider === "jira" ? /^$/ : /^svix-|^x-(hub|hubspot|square)-signature$/;
      const needed = Object.entries(vector.signature).filter(([name]) => !spare.test(name));
      const [name, value] = needed[n % needed.length], signature = Object.fromEntries(needed);
      assert.ok((await verdictOn(own(vector), { ...vector, signature })).signed);
      signature[name] = edited(value);
      assert.doesNotMatch((await verdictOn(own(vector), { ...vector, signature })).cause, /canary/);
    }),
    { numRuns: 400 },
  );
});

Deno.test("source signatures: no body of any shape passes for one with a signature inside it", async () => {
  const names =
    "signature parent-signature timestamp token notificationItems NotificationRequestItem additionalData " +
    "hmacSignature amount value length toString __proto__ 0";
  const leaves = [fc.constantFrom(null, true, 0, "", "a".repeat(64), `${"A".repeat(43)}=`)];
  const shape = fc.anything({
    key: fc.constantFrom(...names.split(" ")),
    values: leaves,
    maxDepth: 6,
    maxKeys: 3,
  });
  await fc.assert(
    fc.property(fc.constantFrom("mailgun", "adyen"), shape, async (provider, value) => {
      const verdict = await verdictOn(own(vectorOf(provider)), { body: JSON.stringify(value) });
      assert.equal(typeof verdict.cause, "string");
    }),
    { numRuns: 500 },
  );
});

Deno.test("source signatures: each of Adyen's items must verify", async () => {
  const vector = vectorOf("adyen"), [good] = JSON.parse(vector.body).notificationItems;
  const forged = { NotificationRequestItem: { ...good.NotificationRequestItem, success: "false" } };
  const item = fc.constantFrom(good, good, good, forged, null, {}, { NotificationRequestItem: {} });
  await fc.assert(fc.property(fc.array(item, { maxLength: 4 }), async (notificationItems) => {
    const { signed } = await verdictOn(own(vector), { body: JSON.stringify({ notificationItems }) });
    assert.equal(
      signed !== undefined,
      notificationItems.length > 0 && notificationItems.every((one) => one === good),
    );
  }));
  const twice = vector.body.replace('"success"', '"success":"false","success"');
  assert.ok((await verdictOn(own(vector), { body: twice })).cause, "parsers differ on a repeated key");
});

Deno.test("source signatures: Twilio's covers a form's sorted fields, in whichever order they are sent", async () => {
  const text = fc.string({ unit: fc.constantFrom(..."aB&=+% ë🎉"), maxLength: 4 }),
    vector = vectorOf("twilio");
  await fc.assert(fc.property(fc.array(fc.tuple(text, text)), async (pairs) => {
    const form = new URLSearchParams(pairs), body = form.toString();
    const signs = [...new Set(form.keys())].sort()
      .flatMap((name) => [...new Set(form.getAll(name))].sort().map((value) => name + value)).join("");
    const signature = {
      "x-twilio-signature": createHmac("sha1", "k").update(vector.url + signs).digest("base64"),
    };
    assert.ok((await verdictOn(own(vector), { ...vector, body, signature })).signed);
  }));
});

Deno.test("source signatures: Zendesk's time may be any ISO 8601 instant, and nothing else", async () => {
  const vector = vectorOf("zendesk");
  const causeAt = async (time) =>
    (await verdictOn(own(vector), {
      ...vector,
      signature: {
        "x-zendesk-webhook-signature": createHmac("sha256", "k").update(time + vector.body).digest("base64"),
        "x-zendesk-webhook-signature-timestamp": time,
      },
    })).cause;
  await fc.assert(fc.property(fc.integer({ min: -12e5, max: 6e5 }), fc.nat(9), async (offMs, hours) => {
    const time = new Date(SIGNED_AT + offMs + hours * 3_600_000).toISOString().replace("Z", `+0${hours}:00`);
    assert.equal(await causeAt(time) === undefined, offMs >= -vector.toleranceMs && offMs <= TOLERANCE_MS);
  }));
  for (const time of ["1790000000", "2026-13-45T00:00:00Z", new Date(SIGNED_AT).toUTCString()]) {
    assert.match(await causeAt(time), /not an ISO 8601 time/);
  }
});

Deno.test("S2: one of GitLab's two secrets obtains no signature of the other", async () => {
  const [signing, token] = [0, 1].map((nth) => vectorOf("gitlab", nth));
  const forwarded = async (secrets, signature) => {
    const keys = keysOf(signing, ...secrets), { signed } = await verdictOn(keys, { ...signing, signature });
    return signed && keys.sign(signed, bytes(signing.body), SIGNED_AT);
  };
  const both = { ...signing.signature, ...token.signature };
  for (const secrets of [[signing.secret, token.secret], [token.secret, signing.secret]]) {
    assert.deepEqual(await forwarded(secrets, both), both);
    assert.deepEqual(await forwarded(secrets, token.signature), token.signature);
    assert.deepEqual(await forwarded(secrets, { ...both, "x-gitlab-token": "guess" }), signing.signature);
    assert.equal(await forwarded(secrets, { ...both, "webhook-id": "other" }), undefined);
  }
  assert.deepEqual(await forwarded([token.secret], both), token.signature);
  assert.deepEqual(await forwarded([signing.secret], both), signing.signature);
  assert.match(
    (await verdictOn(keysOf(signing, token.secret), signing)).cause,
    /no secret of the source fits/,
  );
});

Deno.test("source signatures: a secret that is no base64 does not become an empty key", async () => {
  const vector = vectorOf("polar"), digest = createHmac("sha256", "").update(`p-1.1790000000.${vector.body}`);
  const signature = { ...vector.signature, "webhook-signature": `v1,${digest.digest("base64")}` };
  assert.match((await verdictOn(keysOf(vector, "!"), { ...vector, signature })).cause, /does not match/);
});

Deno.test("source signatures: items are found in any order, among unknown ones", async () => {
  const hex = fc.uint8Array({ minLength: 32, maxLength: 32 }).map((digest) => digest.toHex());
  const item = fc.tuple(fc.constantFrom("v1", "v0", "xv1"), hex),
    template = new SignatureTemplate("t={timestamp},v1={hex}");
  await fc.assert(
    fc.property(fc.array(item), fc.nat(10), fc.constantFrom(",", ", "), (items, at, separator) => {
      const header = items.map(([name, digest]) => `${name}=${digest.toUpperCase()}`).toSpliced(at, 0, "t=17")
        .join(separator);
      const digests = items.flatMap(([name, digest]) => name === "v1" ? digest : []);
      assert.deepEqual(template.read(header), { digests, timestamp: "17" });
    }),
  );
});

Deno.test("source signatures: every template that the API accepts reads what it writes", async () => {
  const literal = fc.string({ unit: fc.constantFrom(...'t1a=,; .$&(\\"/'), maxLength: 3 });
  const places = fc.constantFrom("{hex}", "{base64}").chain((digest) =>
    fc.constantFrom([digest, ""], [digest, "{timestamp}"], ["{timestamp}", digest])
  );
  const algorithms = fc.constantFrom("sha1", "sha256", "sha512");
  await fc.assert(
    fc.property(literal, literal, literal, places, algorithms, (a, b, c, [first, second], algorithm) => {
      const value = a + first + b + second + c, signs = second ? "{timestamp}.{body}" : "{body}";
      const source = { name: "a", provider: "custom", custom: { header: "x", value, signs, algorithm } };
      fc.pre(newSource.safeParse(source).success);
      const keys = keysOf(source, "k"), body = bytes(value);
      const headers = keys.sign({}, body, SIGNED_AT);
      assert.equal(keys.verify((name) => headers[name] ?? null, body, SIGNED_AT).cause, undefined);
    }),
  );
});
