/** What may be given as `tls`: files as people have them, and a named cause for each that cannot work. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createPublicKey, generateKeyPairSync, X509Certificate } from "node:crypto";
import { test } from "node:test";
import * as fc from "fast-check";
import { readTls, type TlsGiven } from "../../../../actors/accounts/endpoints/credentials/tls_input.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { completeChain } from "../../../../lib/x509/certificates.ts";
import { toPem } from "../../../../lib/x509/pem.ts";
import { isKeyOf, toPkcs8 } from "../../../../lib/x509/private_key.ts";
import { ecKey, inDays, issue, type Issued, type Order } from "./certificates.ts";

const NOW = Date.UTC(2030, 0);
const root = issue("root", { isAuthority: true }),
  middle = issue("middle", { issuer: root, isAuthority: true });
const client = issue("client", { issuer: middle }), { cert, key } = client, chain = cert + middle.cert;
const der = new X509Certificate(cert).raw;
const rsaKey = (modulusLength: number) => generateKeyPairSync("rsa", { modulusLength }).privateKey;
const rsa = issue("client", { issuer: root, privateKey: rsaKey(2048) });

const pair = ({ cert, key }: Pick<Issued, "cert" | "key">): TlsGiven => ({
  client_certificate: cert,
  client_key: key,
});
const issued = (order: Order): TlsGiven => pair(issue("client", { issuer: root, ...order }));
const both = (change: (pem: string) => string): TlsGiven => pair({ cert: change(chain), key: change(key) });
const keyAs = ({ privateKey }: Issued, type: "pkcs1" | "sec1"): string =>
  String(privateKey.export({ type, format: "pem" }));
const EC_PARAMETERS = toPem("EC PARAMETERS", Buffer.from("06082a8648ce3d030107", "hex"));

const crossSigned = issue("middle", {
  issuer: issue("old root"),
  isAuthority: true,
  privateKey: middle.privateKey,
});
const namesake = issue("client", { isAuthority: true });

const ACCEPTED: [what: string, given: TlsGiven, certificates: number][] = [
  ["a chain with a PKCS #8 key", both(String), 2],
  ["SEC 1 after EC PARAMETERS", pair({ cert, key: EC_PARAMETERS + keyAs(client, "sec1") }), 1],
  ["RSA as PKCS #1", pair({ ...rsa, key: keyAs(rsa, "pkcs1") }), 1],
  ["RSA under the wrong label", pair({ ...rsa, key: rsa.key.replaceAll("PRIVATE", "RSA PRIVATE") }), 1],
  ["P-384", issued({ privateKey: ecKey("secp384r1") }), 1],
  ["Ed25519", issued({ privateKey: generateKeyPairSync("ed25519").privateKey }), 1],
  ["X.509 v1", issued({ isVersion1: true }), 1],
  ["CRLF and a BOM", both((pem) => `\ufeff${pem.replaceAll("\n", "\r\n")}`), 2],
  ["literal \\n in quotes", both(JSON.stringify), 2],
  ["one line", both((pem) => pem.replaceAll("\n", " ")), 2],
  ["indented lines", both((pem) => pem.replaceAll("\n", "\n    ")), 2],
  ["base64 of the file", both(btoa), 2],
  [
    "Bag Attributes",
    both((pem) => pem.replaceAll("-----BEGIN", "Bag Attributes\n  friendlyName: Zoë\n$&")),
    2,
  ],
  ["a cross-signed intermediate", pair({ cert: crossSigned.cert + root.cert + chain, key }), 4],
  ["an authority of the same name first", {
    client_certificate: namesake.cert +
      issue("client", { issuer: namesake, privateKey: client.privateKey }).cert + key,
  }, 2],
  ["the certificate twice", pair({ cert: cert + chain, key }), 2],
  ["one file as the certificate", { client_certificate: key + chain }, 2],
  ["one file as the key", { client_key: chain + key }, 2],
  ["one file as both", pair({ cert: chain + key, key: chain + key }), 2],
];

for (const [what, given, certificates] of ACCEPTED) {
  test(`tls accepts ${what}`, () => {
    const { chain, key } = readTls(given, NOW);
    assert.deepEqual([chain!.length, chain![0]!.subject], [certificates, "CN=client"]);
    assert.ok(isKeyOf(chain![0]!, key!));
    assert.ok(
      ![root, rsa].some((other) =>
        other.cert !== given.client_certificate && isKeyOf(new X509Certificate(other.cert), key!)
      ),
    );
  });
}

test("a chain is sorted from every order", () => {
  const files = [cert, middle.cert, root.cert];
  for (const order of ["012", "021", "102", "120", "201", "210"]) {
    const { chain } = readTls(pair({ cert: [...order].map((i) => files[Number(i)]).join(""), key }), NOW);
    assert.deepEqual(chain!.map(({ subject }) => subject), ["CN=client", "CN=middle", "CN=root"], order);
  }
});

test("a chain is completed with the usable intermediates among the authorities", () => {
  const lower = (keyId: string, order: Order = {}): Issued =>
    issue("lower", {
      issuer: middle,
      isAuthority: true,
      extension: `300b0603551d0e04040402${keyId}`,
      ...order,
    });
  const issuer = lower("aaaa"), leaf = issue("leaf", { issuer, extension: "300d0603551d23040630048002aaaa" });
  const unusable = [
    lower("bbbb"),
    lower("aaaa", { until: inDays(-1, NOW) }),
    lower("aaaa", { hash: "sha1" }),
  ];
  const ca = [root, middle, ...unusable, issuer].map(({ cert }) => cert).join("");
  const whole = leaf.cert + issuer.cert + middle.cert;
  for (const given of [leaf.cert, leaf.cert + issuer.cert, whole]) {
    assert.equal(completeChain(given, ca, NOW), whole);
  }
  assert.equal(completeChain(rsa.cert, ca, NOW), rsa.cert);
});

test("a bundle of authorities keeps those that can be used, now or later", () => {
  const expired = issue("expired", { until: inDays(-1, NOW) }),
    next = issue("next", { from: inDays(1, NOW) });
  const trusted = toPem("TRUSTED CERTIFICATE", Buffer.concat([der, Buffer.from("3000", "hex")]));
  const { authorities } = readTls({ ca: `# Ours\n${expired.cert}${root.cert}${next.cert}${trusted}` }, NOW);
  assert.deepEqual(authorities!.map(({ subject }) => subject), ["CN=root", "CN=next", "CN=client"]);
});

const legacyEncrypted = keyAs(rsa, "pkcs1").replace(
  "\n",
  "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n",
);
const publicKey = String(createPublicKey(client.privateKey).export({ type: "spki", format: "pem" }));

const REFUSED: [what: string, given: TlsGiven, message: RegExp][] = [
  ["swapped fields", pair({ cert: key, key: cert }), /client_certificate: .*swapped/],
  [
    "an encrypted key",
    pair({ cert, key: key.replaceAll("PRIVATE", "ENCRYPTED PRIVATE") }),
    /client_key: .*openssl pkey/,
  ],
  [
    "an encrypted key in one file",
    { client_certificate: cert + legacyEncrypted },
    /client_certificate: .*encrypted/,
  ],
  ["a CSR", pair({ cert: toPem("CERTIFICATE REQUEST", der), key }), /signing request/],
  ["a public key", pair({ cert, key: publicKey }), /client_key: is a public key/],
  ["a certificate as the key", pair({ cert, key: cert }), /client_key: is a certificate/],
  ["a key as the authority", { ca: key }, /ca: is a private key/],
  ["two keys", pair({ cert, key: key + root.key }), /several private keys/],
  ["DER", { ca: der.toString("latin1") }, /binary \(DER or PKCS#12\).*-legacy/],
  ["DER in base64", pair({ cert, key: toPkcs8(client.privateKey).toString("base64") }), /base64 of DER/],
  ["PKCS #7", { ca: toPem("PKCS7", der) }, /openssl pkcs7/],
  ["a file's name", { ca: "./ca.pem" }, /name of a file/],
  ["nothing", { ca: " \n" }, /ca: is empty/],
  ["a lost end", { ca: chain.slice(0, -40) }, /cut off/],
  ["a lost beginning", { ca: chain.slice(40) }, /without its BEGIN/],
  ["a lost line", { ca: cert.replace(/\n.+/, "") }, /damaged certificate/],
  ["a damaged key", pair({ cert, key: key.replace(/\n.+/, "") }), /key that is damaged/],
  ["an expired certificate", issued({ until: inDays(-1, NOW) }), /expired on 2029-12-31 00:00 UTC/],
  ["an early certificate", issued({ from: inDays(1, NOW) }), /not valid before 2030-01-02/],
  ["an expired authority", { ca: issue("old", { until: NOW - 1_000 }).cert }, /ca: .*expired/],
  ["a gap in the chain", pair({ cert: root.cert + cert, key }), /CN=root.*Add the intermediate/],
  [
    "two client certificates",
    pair({ cert: chain + issue("twin", { issuer: middle }).cert, key }),
    /not belong.*CN=twin/,
  ],
  ["a stranger in the chain", pair({ cert: chain + issue("other").cert, key }), /not belong.*CN=other/],
  ["RSA with 1,024 bits", issued({ privateKey: rsaKey(1024) }), /too weak: RSA with 1024 bits/],
  ["SHA-1", issued({ hash: "sha1" }), /too weak.*SHA-1/],
  ["a curve that TLS lacks", issued({ privateKey: ecKey("secp256k1") }), /unsupported curve/],
  ["L1: a huge key", pair({ cert, key: toPem("PRIVATE KEY", Buffer.alloc(9_000)) }), /too large/],
  ["L1: many authorities", { ca: root.cert.repeat(21) }, /21 certificates/],
  ["more than a row holds", { ca: toPem("CERTIFICATE", Buffer.alloc(40_000)) }, /40000 bytes/],
];

for (const [what, given, message] of REFUSED) {
  test(`tls refuses ${what}`, () =>
    assert.throws(() => readTls(given, NOW), (error: ApiError) => {
      assert.match(error.message, message);
      return !error.message.includes(key.split("\n")[2]!);
    }));
}

test("a certificate or key with changed bytes is read or refused, and never crashes", async () => {
  const changed = (bytes: Buffer, at: number, byte: number): Uint8Array =>
    Uint8Array.from(bytes).with(at % bytes.length, byte);
  const rsaDer = new X509Certificate(rsa.cert).raw, keyDer = toPkcs8(rsa.privateKey);
  await fc.assert(
    fc.property(fc.nat(), fc.nat(255), fc.boolean(), (at, byte, isKey) => {
      try {
        const { chain, key } = readTls(
          isKey
            ? pair({ ...rsa, key: toPem("PRIVATE KEY", changed(keyDer, at, byte)) })
            : pair({ ...rsa, cert: toPem("CERTIFICATE", changed(rsaDer, at, byte)) }),
          NOW,
        );
        isKeyOf(chain![0]!, key!);
      } catch (error) {
        assert.ok(error instanceof ApiError, String(error));
      }
    }),
    { seed: 1, numRuns: 100 },
  );
});
