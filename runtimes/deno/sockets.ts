/**
 * Deno's own sockets for the PostgreSQL client. `Deno.startTls` is used wherever it can do what is asked, since
 * `node:tls` is reported to fail on Deno Deploy.
 */
import { X509Certificate } from "node:crypto";
import {
  HandshakeRetry,
  type Socket,
  type Sockets,
  type TlsOptions,
  type TlsSocket,
} from "../../lib/postgres/sockets.ts";
import { realNow } from "../../lib/runtime/ports.ts";
import { verifyChain } from "./tls/chain.ts";

export const sockets: Sockets = {
  async connectTcp(hostname, port, signal) {
    const socket = await Deno.connect({ hostname, port, ...signal && { signal } });
    socket.setNoDelay(true);
    socket.setKeepAlive(true);
    return socket;
  },
  connectUnix: (path) => Deno.connect({ transport: "unix", path }),
  startTls: (socket, options) => startTls(socket, options, () => Boolean(Deno.env.get("DENO_DEPLOYMENT_ID"))),
  readCertificate: (path) => Deno.readFile(path),
};

/**
 * The key of a method of `Deno.TlsConn` that returns the server's certificate. It is not documented, so `node:tls`
 * stands in where it is missing.
 */
const PEER_CERTIFICATE: symbol | undefined = Reflect.get(Deno, Reflect.get(Deno, "internal"))
  ?.getPeerCertificate;

/** Whichever library it takes, it checks all that `options` ask for. */
export async function startTls(
  socket: Socket,
  options: TlsOptions,
  isOnDeploy: () => boolean,
): Promise<TlsSocket> {
  const { caCerts, identity, minVersion, maxVersion } = options, isPinned = caCerts.length > 0;
  const showsCertificate = PEER_CERTIFICATE !== undefined;
  const fitsDeno = !options.skipVerification && identity === undefined && minVersion !== "TLSv1.3" &&
    maxVersion !== "TLSv1.2" && (showsCertificate || !(isPinned || options.needsCertificate));
  if (fitsDeno && (!isPinned || options.avoidNodeTls)) return await startDenoTls(socket, options);
  const { startNodeTlsOnDeno } = await import("./tls/node_tls.ts");
  const secure = startNodeTlsOnDeno(socket, options), handshake = secure.handshake();
  return Object.assign(secure, {
    handshake: () =>
      handshake.catch((error) => {
        if (!fitsDeno || error instanceof HandshakeRetry || !isOnDeploy()) throw error;
        throw new HandshakeRetry(
          "On Deno Deploy the file of sslrootcert may need the server's intermediate authority, too.",
          { avoidNodeTls: true },
        );
      }),
  });
}

/** It adds `caCerts` to the public authorities and shows no intermediate one. So one of `caCerts` must be the issuer. */
async function startDenoTls(socket: Socket, options: TlsOptions): Promise<TlsSocket> {
  const { hostname, verifyHostname, caCerts, alpn } = options;
  const secure = await Deno.startTls(socket as Deno.TcpConn, {
    hostname,
    caCerts,
    unsafelyDisableHostnameVerification: !verifyHostname,
    ...alpn && { alpnProtocols: [alpn] },
  });
  const certificate = (): Uint8Array => Reflect.get(secure, PEER_CERTIFICATE!).call(secure).raw;
  return {
    read: (into) => secure.read(into),
    write: (bytes) => secure.write(bytes),
    close: () => secure.close(),
    certificate,
    async handshake() {
      const { alpnProtocol } = await secure.handshake();
      if (alpn !== undefined && alpnProtocol !== alpn) throw new Error(`the server does not speak ${alpn}`);
      if (caCerts.length === 0) return;
      const presented = { leaf: new X509Certificate(certificate()), intermediates: [], libraryVerdict: null };
      await verifyChain(presented, caCerts.map((pem) => new X509Certificate(pem)), realNow());
    },
  };
}
