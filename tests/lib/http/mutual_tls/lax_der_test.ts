/** Deno accepts a certificate that its TLS library cannot parse, with no proof of its key and no look at its constraints. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { PassThrough } from "node:stream";
import { verifyReceivers } from "../../../../runtimes/deno/tls/receivers.ts";
import { issue } from "./certificates.ts";

const root = issue("root", { isAuthority: true });

/** Verifies a server that the library is content with and that proves nothing. Deno's own server cannot play it. */
function connectTo(extension: string): Promise<unknown> {
  const { raw } = new X509Certificate(issue("hooks.example.com", { issuer: root, extension }).cert);
  const socket = (): Promise<never> =>
    Promise.resolve(
      Object.assign(new PassThrough(), { authorized: true, getPeerCertificate: () => ({ raw }) }) as never,
    );
  return verifyReceivers(root.cert)({ open: socket, secure: socket, turn: () => Promise.resolve() });
}

Deno.test("tls: a certificate in lax DER needs our own proof of its key and check of its usage", async () => {
  await connectTo("300906032a030404020500");
  await connectTo("300906032a03040402ffff"); // a private extension need not hold DER
  const table: [extension: string, code: string, why: string][] = [
    ["30810906032a030404020500", "CERT_SIGNATURE_FAILURE", "a length in the long form"],
    ["300e0603551d0f010101040403020780", "CERT_SIGNATURE_FAILURE", "true as 1"],
    ["30140603551d25040d300a06082b0601050507030100", "CERT_SIGNATURE_FAILURE", "a byte after a value"],
    ["30140603551d25040d300a06082b0601050507030200", "CERT_REJECTED", "the same, and only for clients"],
  ];
  for (const [extension, code, why] of table) await assert.rejects(connectTo(extension), { code }, why);
});
