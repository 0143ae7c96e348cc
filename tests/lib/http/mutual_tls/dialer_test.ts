/** The dialer with an endpoint's own TLS settings, against real TLS servers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type tls from "node:tls";
import { makeFetchDialer } from "../../../../lib/http/dialer_fetch.ts";
import { isOurCode } from "../../../../lib/http/outcome.ts";
import { type Dialer, realTimers, type TlsIdentity } from "../../../../lib/runtime/ports.ts";
import { cert, request, testDialer } from "../support.ts";
import { RUNTIME } from "../../../support/runtime.ts";
import { inDays, issue, type Issued } from "./certificates.ts";
import { tlsReceiver } from "./receiver.ts";

const HOST = "hooks.example.com";
const root = issue("root", { isAuthority: true }), lookalike = issue("root", { isAuthority: true });
const middle = issue("middle", { issuer: root, isAuthority: true }), server = issue(HOST, { issuer: root });
const serving = ({ cert, key }: Issued, chain = ""): tls.TlsOptions => ({ cert: cert + chain, key });

function identityOf(name: string): TlsIdentity {
  const { cert, key } = issue(name, { issuer: root });
  return { id: name, certificate: cert, key, ca: root.cert };
}

/** The status, or the code of the failure. */
async function send(dialer: Dialer, port: number, identity?: TlsIdentity): Promise<number | string> {
  const result = await dialer.dial(request(port, { scheme: "https", tls: identity }));
  return result.kind === "response" ? result.status : `${result.error} ${result.detail}`;
}

for (const maxVersion of ["TLSv1.2", "TLSv1.3"] as const) {
  for (const isClosing of [false, true]) {
    test(`${maxVersion}: no ${isClosing ? "session" : "connection"} is shared between identities`, async () => {
      const options = { ...serving(server), ca: root.cert, requestCert: true, rejectUnauthorized: false };
      using receiver = await tlsReceiver({ ...options, maxVersion }, isClosing);
      await using dialer = testDialer({ ca: root.cert });
      const anna = identityOf("anna"), ben = { ...identityOf("ben"), ca: undefined };
      for (const identity of [anna, undefined, ben, anna, undefined, ben]) {
        assert.equal(await send(dialer, receiver.port, identity), 204);
      }
      assert.deepEqual(receiver.visits.map(({ client }) => client), [
        "anna",
        null,
        "ben",
        "anna",
        null,
        "ben",
      ]);
      assert.equal(new Set(receiver.visits.map(({ connection }) => connection)).size, isClosing ? 6 : 3);
    });
  }
}

test("an endpoint's authority is trusted for it alone, and instead of the others", async () => {
  using receiver = await tlsReceiver(serving(server));
  await using dialer = testDialer(), trusting = testDialer({ ca: root.cert });
  assert.equal(await send(dialer, receiver.port, { id: "a", ca: root.cert }), 204);
  assert.match(String(await send(dialer, receiver.port)), /^tls /);
  assert.equal(await send(trusting, receiver.port), 204);
  const other = issue("other", { isAuthority: true });
  assert.match(String(await send(trusting, receiver.port, { id: "b", ca: other.cert })), /^tls /);
  assert.equal(await send(trusting, receiver.port, { id: "c", ca: other.cert, withPlatformCa: true }), 204);
  assert.equal(await send(dialer, receiver.port, { id: "d", ca: root.cert, withPlatformCa: true }), 204);
  assert.equal(receiver.visits.length, 4);
});

const selfSigned = issue(HOST), selfSignedAuthority = issue(HOST, { isAuthority: true });
const chained = serving(issue(HOST, { issuer: middle }), middle.cert);
const version1 = issue(HOST, { issuer: root, isVersion1: true }),
  expired = { issuer: root, until: inDays(-1) };
const forged = serving(issue(HOST, { issuer: lookalike, isVersion1: true }));

const SERVERS: [what: string, server: tls.TlsOptions, ca: string, refusal?: RegExp][] = [
  ["a chain", chained, root.cert],
  ["a chain, by its intermediate", chained, middle.cert],
  ["one of a bundle", serving(server), selfSigned.cert + root.cert],
  ["a self-signed certificate", serving(selfSigned), selfSigned.cert],
  ["a self-signed certificate with CA:TRUE", serving(selfSignedAuthority), selfSignedAuthority.cert],
  ["the server's own certificate", serving(server), server.cert],
  ["X.509 v1", serving(version1), root.cert],
  ["another self-signed certificate", serving(issue(HOST)), selfSigned.cert, /^tls /],
  ["another name", serving(issue("b.example.com", { issuer: root })), root.cert, /^tls .*ALTNAME/],
  ["an expired certificate", serving(issue(HOST, expired)), root.cert, /^tls CERT_HAS_EXPIRED/],
  ["an authority of the same name", serving(issue(HOST, { issuer: lookalike })), root.cert, /^tls /],
  ["X.509 v1 from an authority of the same name", forged, root.cert, /^tls /],
  [
    "expired X.509 v1",
    serving(issue(HOST, { ...expired, isVersion1: true })),
    root.cert,
    /^tls CERT_HAS_EXPIRED/,
  ],
  [
    "X.509 v1 for another name",
    serving(issue("b.example.com", { issuer: root, isVersion1: true })),
    root.cert,
    /ALTNAME/,
  ],
];
// Deno cannot create this pair, which is what `openssl` makes of a P-521 authority by default.
const byP521 = { cert: cert("p521_signed"), key: cert("cert_key") };
SERVERS.push(["SHA-256 signed on P-521", byP521, cert("p521_ca")]);
// Node's server does not start with a key of another certificate.
if (RUNTIME === "deno") {
  SERVERS.push([
    "X.509 v1 without its key",
    { cert: version1.cert, key: server.key },
    root.cert,
    /SIGNATURE_FAILURE/,
  ]);
}

for (const [what, options, ca, refusal] of SERVERS) {
  test(`ca ${refusal ? "sends nothing to" : "trusts"} ${what}`, async () => {
    using receiver = await tlsReceiver(options);
    await using dialer = testDialer();
    assert.match(String(await send(dialer, receiver.port, { id: "a", ca })), refusal ?? /^204$/);
    assert.equal(receiver.visits.length, refusal ? 0 : 1);
  });
}

for (const maxVersion of ["TLSv1.2", "TLSv1.3"] as const) {
  test(`${maxVersion}: an alert that asks for a client certificate is named`, async () => {
    using receiver = await tlsReceiver({ ...serving(server), ca: root.cert, requestCert: true, maxVersion });
    await using dialer = testDialer();
    const result = await dialer.dial(
      request(receiver.port, { scheme: "https", tls: { id: "a", ca: root.cert } }),
    );
    assert.equal(result.kind === "failed" && result.cause, "client_certificate_required");
  });
}

test("TLS settings are never left out: not over fetch, and not over http", async () => {
  const fetch = () => assert.fail("a request was made");
  const result = await makeFetchDialer({ fetch, timers: realTimers, permits: () => true })
    .dial(request(1, { scheme: "https", tls: identityOf("anna") }));
  assert.ok(result.kind === "failed" && isOurCode(result.detail));
  await using dialer = testDialer();
  const plain = await dialer.dial(request(1, { tls: identityOf("anna") }));
  assert.equal(plain.kind === "failed" && plain.error, "ssrf_blocked");
});
