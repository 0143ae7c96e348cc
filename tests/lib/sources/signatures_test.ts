/** The parsers of providers' signatures, against fixed vectors and as properties. */
import assert from "node:assert/strict";
import { newSource } from "../../../actors/accounts/sources/input.ts";
import { ProviderKeys, TOLERANCE_MS } from "../../../lib/sources/provider_keys.ts";
import { PROVIDER_NAMES, providerOf } from "../../../lib/sources/providers.ts";
import { SignatureTemplate } from "../../../lib/sources/signature_template.ts";
import { fc } from "../../support/runs.ts";
import { SIGNED_AT, VECTORS } from "./vectors.ts";

const OTHER = "whsec_b3RoZXIgc2VjcmV0";
const keysOf = ({ provider, custom }, ...secrets) =>
  new ProviderKeys(providerOf(newSource.parse({ name: "a", provider, custom })), secrets);
const bytes = (text) => new TextEncoder().encode(text);
const verify = (keys, headers, body, at = SIGNED_AT) =>
  keys.verify((name) => headers[name.toLowerCase()] ?? null, body, at);
const hmacVector = fc.constantFrom(...VECTORS.filter(({ signature }) => !signature.authorization));

Deno.test("source signatures: each provider's vector verifies, and is signed again to the same headers", () => {
  assert.deepEqual([...new Set(VECTORS.map(({ provider }) => provider))], PROVIDER_NAMES);
  for (const vector of VECTORS) {
    const { secret, signature } = vector, body = bytes(vector.body), keys = keysOf(vector, secret);
    assert.deepEqual(keys.sign(verify(keys, signature, body).signed, body, SIGNED_AT), signature);
    assert.ok(verify(keysOf(vector, OTHER, secret), signature, body).signed);
    assert.match(verify(keysOf(vector, OTHER), signature, body).cause, /does not (match|hold)/);
    const isTimed = JSON.stringify(signature).includes(String(SIGNED_AT / 1_000));
    for (const [sign, cause] of [[1, /old/], [-1, /future/]]) {
      assert.ok(verify(keys, signature, body, SIGNED_AT + sign * TOLERANCE_MS).signed);
      assert.match(
        verify(keys, signature, body, SIGNED_AT + sign * (TOLERANCE_MS + 1)).cause ?? "",
        isTimed ? cause : /^$/,
      );
    }
  }
});

Deno.test("source signatures: GitHub's SHA-1 alone proves nothing", () => {
  const vector = VECTORS[1], headers = { "x-hub-signature": vector.signature["x-hub-signature"] };
  assert.match(
    verify(keysOf(vector, vector.secret), headers, bytes(vector.body)).cause,
    /no X-Hub-Signature-256/,
  );
});

Deno.test("source signatures: any body verifies once signed, and no longer with one bit changed", () => {
  fc.assert(fc.property(hmacVector, fc.uint8Array({ minLength: 1 }), fc.nat(), (vector, body, bit) => {
    const headers = keysOf(vector, vector.secret, OTHER).sign({ id: "m" }, body, SIGNED_AT);
    const keys = keysOf(vector, vector.secret);
    assert.ok(verify(keys, headers, body).signed);
    assert.equal(
      "signed" in verify(keysOf(vector, OTHER), headers, body),
      ["stripe", "standard"].includes(vector.provider),
    );
    body[bit % body.length] ^= 1 << bit % 8;
    assert.match(verify(keys, headers, body).cause, /does not match/);
  }));
});

Deno.test("source signatures: a changed, cut or arbitrary header is refused, and its cause does not quote it", () => {
  const edit = fc.oneof(
    fc.nat().map((n) => (text) => text.slice(0, n % text.length)),
    fc.nat().map((n) => (text) =>
      [...text].map((char, i) => i !== n % text.length ? char : char === "1" ? "2" : "1").join("")
    ),
    fc.string({ unit: "binary" }).map((junk) => () => `${junk}canary`),
  );
  fc.assert(fc.property(fc.constantFrom(...VECTORS), fc.nat(), edit, (vector, n, edited) => {
    const needed = Object.entries(vector.signature).filter(([name]) =>
      !/^webhook-|^x-hub-signature$/.test(name)
    );
    const [name, value] = needed[n % needed.length], headers = Object.fromEntries(needed);
    const keys = keysOf(vector, vector.secret), body = bytes(vector.body);
    assert.ok(verify(keys, headers, body).signed);
    assert.doesNotMatch(verify(keys, { ...headers, [name]: edited(value) }, body).cause, /canary/);
  }));
});

Deno.test("source signatures: items are found in any order, among unknown ones", () => {
  const hex = fc.uint8Array({ minLength: 32, maxLength: 32 }).map((digest) => digest.toHex());
  const item = fc.tuple(fc.constantFrom("v1", "v0", "xv1"), hex),
    template = new SignatureTemplate("t={timestamp},v1={hex}");
  fc.assert(fc.property(fc.array(item), fc.nat(10), fc.constantFrom(",", ", "), (items, at, separator) => {
    const header = items.map(([name, digest]) => `${name}=${digest.toUpperCase()}`).toSpliced(at, 0, "t=17")
      .join(separator);
    const digests = items.flatMap(([name, digest]) => name === "v1" ? digest : []);
    assert.deepEqual(template.read(header), { digests, timestamp: "17" });
  }));
});

Deno.test("source signatures: every template that the API accepts reads what it writes", () => {
  const literal = fc.string({ unit: fc.constantFrom(...'t1a=,; .$&(\\"/'), maxLength: 3 });
  const places = fc.constantFrom("{hex}", "{base64}").chain((digest) =>
    fc.constantFrom([digest, ""], [digest, "{timestamp}"], ["{timestamp}", digest])
  );
  const algorithms = fc.constantFrom("sha1", "sha256", "sha512");
  fc.assert(
    fc.property(literal, literal, literal, places, algorithms, (a, b, c, [first, second], algorithm) => {
      const value = a + first + b + second + c, signs = second ? "{timestamp}.{body}" : "{body}";
      const source = { name: "a", provider: "custom", custom: { header: "x", value, signs, algorithm } };
      fc.pre(newSource.safeParse(source).success);
      const keys = keysOf(source, "k"), body = bytes(value);
      assert.equal(verify(keys, keys.sign({}, body, SIGNED_AT), body).cause, undefined);
    }),
  );
});
