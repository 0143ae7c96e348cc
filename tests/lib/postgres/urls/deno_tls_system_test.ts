/** What only Deno's sockets do: the checks that its `node:tls` lacks, and the second attempt on Deno Deploy. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import type net from "node:net";
import tls from "node:tls";
import { HandshakeRetry, type TlsOptions } from "../../../../lib/postgres/sockets.ts";
import { sockets, startTls } from "../../../../runtimes/deno/sockets.ts";
import { verifyChain } from "../../../../runtimes/deno/tls/chain.ts";
import { whyNoPostgres } from "../../../support/postgres.ts";
import { within } from "../../../support/within.ts";
import { listen } from "../fake_server.ts";
import { createCertificates } from "./certificates.ts";

const needsOpenssl = { ignore: whyNoPostgres !== null }; // it comes with PostgreSQL

let folder: string;
Deno.test.beforeAll(async () => {
  folder = await Deno.makeTempDir();
  if (needsOpenssl.ignore) return;
  await createCertificates(folder, ["root", "intermediate", "ordinary", "chained", "v1_chained"]);
});
Deno.test.afterAll(() => Deno.remove(folder, { recursive: true }));

const read = (name: string): string => Deno.readTextFileSync(`${folder}/${name}`);

/** @returns the server's certificate */
async function handshake(port: number, more: Partial<TlsOptions>, isOnDeploy = false): Promise<Buffer> {
  const options = {
    hostname: "127.0.0.1",
    verifyHostname: true,
    caCerts: [],
    needsCertificate: true,
    ...more,
  };
  const socket = await startTls(await sockets.connectTcp("127.0.0.1", port), options, () => isOnDeploy);
  const certificate = socket.handshake().then(() => Buffer.from(socket.certificate()));
  return await within("the handshake ends", certificate).finally(() => socket.close());
}

async function handshakeWith(name: string, options: Partial<TlsOptions>, key = name): Promise<Buffer> {
  const identity = { cert: read(`${name}.crt`), key: read(`${key}.key`) };
  const server = tls.createServer(identity, (socket) => socket.on("error", () => {}));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return await handshake((server.address() as net.AddressInfo).port, options).finally(() => server.close());
}

Deno.test(
  "postgres: a copy of an X.509 v1 certificate is refused without its key",
  needsOpenssl,
  async () => {
    const options: Partial<TlsOptions> = { caCerts: [read("root.crt")], maxVersion: "TLSv1.2" };
    await handshakeWith("v1_chained", options);
    await assert.rejects(
      handshakeWith("v1_chained", options, "ordinary"),
      /does not hold the certificate's key/,
    );
  },
);

Deno.test(
  "postgres: a certificate in another encoding is refused, since its key is not checked",
  needsOpenssl,
  async () => {
    const root = new X509Certificate(read("root.crt")), { raw } = new X509Certificate(read("ordinary.crt"));
    const verify = (der: Buffer): Promise<void> =>
      verifyChain(
        { leaf: new X509Certificate(der), intermediates: [], libraryVerdict: null },
        [root],
        Date.now(),
      );
    await verify(raw);
    const withTrailingByte = [raw, Buffer.of(0)],
      withLongerLength = [Buffer.of(0x30, 0x83, 0), raw.subarray(2)];
    for (const parts of [withTrailingByte, withLongerLength]) {
      await assert.rejects(verify(Buffer.concat(parts)), /not encoded as DER/);
    }
  },
);

Deno.test(
  "postgres: without node:tls, an authority of the file must be the issuer",
  needsOpenssl,
  async () => {
    const trusting = (name: string): Partial<TlsOptions> => ({ caCerts: [read(name)], avoidNodeTls: true });
    const { raw } = new X509Certificate(read("chained.crt"));
    assert.deepEqual(await handshakeWith("chained", trusting("intermediate.crt")), raw);
    // `Deno.startTls` accepts this chain, as it would that of a public authority.
    await assert.rejects(handshakeWith("chained", trusting("root.crt")), /no trusted authority/);
  },
);

Deno.test(
  "postgres: only on Deploy, and only for sslrootcert, a failed handshake is repeated",
  needsOpenssl,
  async () => {
    using server = await listen(async (peer) => {
      await peer.read();
      await peer.write(Buffer.from("15030300020250", "hex")); // the alert "internal error"
      await peer.gone();
    });
    const caCerts = [read("root.crt")];
    const cases: [options: Partial<TlsOptions>, isOnDeploy: boolean, isRetried: boolean][] = [
      [{ caCerts }, true, true],
      [{ caCerts }, false, false],
      [{}, true, false],
      [{ verifyHostname: false, skipVerification: true }, true, false],
    ];
    for (const [options, isOnDeploy, isRetried] of cases) {
      await assert.rejects(
        handshake(server.port, options, isOnDeploy),
        (error) => error instanceof HandshakeRetry === isRetried,
      );
    }
  },
);
