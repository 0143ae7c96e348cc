/** Opens the socket to one PostgreSQL server and negotiates TLS, on the host's `Sockets`. */
import { Buffer } from "node:buffer";
import { isUnixSocket, type Server, TlsError } from "./address.ts";
import {
  closeQuietly,
  HandshakeRetry,
  type Socket,
  type Sockets,
  type TlsOptions,
  type TlsSocket,
} from "./sockets.ts";
import { readTlsFiles } from "./tls_files.ts";
import type { TlsSettings } from "./url/security.ts";

/** The protocol's SSLRequest: its length, 8, and the code 80877103. */
const SSL_REQUEST = Buffer.from("0000000804d2162f", "hex");
const HAS_TLS = 0x53;

export interface Route {
  server: Server;
  tls: TlsSettings;
  /** The login wants the server's certificate, for channel binding. */
  needsCertificate: boolean;
}

/** The server answered that it has no TLS. */
export class NoTlsError extends TlsError {}

/** @param opened gets each socket before anything is awaited from it. @throws TlsError, or what the network says */
export async function dial(
  { server, tls, needsCertificate }: Route,
  sockets: Sockets,
  opened: (socket: Socket) => void,
): Promise<Socket | TlsSocket> {
  const connect = async (): Promise<Socket> => {
    const { target, port } = server;
    const socket = isUnixSocket(server)
      ? await sockets.connectUnix(`${target}/.s.PGSQL.${port}`)
      : await sockets.connectTcp(target, port);
    opened(socket);
    return socket;
  };
  const connectWith = async (options: TlsOptions): Promise<Socket> => {
    const plain = await connect();
    let secure: TlsSocket | null = null;
    try {
      if (!tls.direct && !await agreesToTls(plain)) {
        if (tls.use === "preferred") return plain;
        throw new NoTlsError(
          "The server has no TLS, and the URL asks for it with sslmode, sslrootcert or channel_binding.",
        );
      }
      opened(secure = await sockets.startTls(plain, options));
      await secure.handshake().catch((error) => Promise.reject(handshakeFailure(error, tls)));
      return secure;
    } catch (error) {
      closeQuietly(secure);
      closeQuietly(plain);
      throw error;
    }
  };
  if (tls.use === "off") return await connect();
  const options: TlsOptions = {
    ...await readTlsFiles(tls, sockets),
    hostname: server.host,
    verifyHostname: tls.verify === "full",
    skipVerification: tls.verify === "none",
    minVersion: tls.minVersion,
    maxVersion: tls.maxVersion,
    needsCertificate,
    ...tls.direct && { alpn: "postgresql" },
  };
  return await connectWith(options).catch((error) => {
    if (!(error instanceof HandshakeRetry)) throw error;
    return connectWith({ ...options, ...error.options }).catch((again) => {
      throw again instanceof TlsError
        ? new TlsError(`${error.message} ${again.message}`, { cause: again })
        : again;
    });
  });
}

/** It reads one byte only: whatever follows must not count as sent over TLS. */
async function agreesToTls(plain: Socket): Promise<boolean> {
  await plain.write(SSL_REQUEST);
  const answer = new Uint8Array(1);
  if (await plain.read(answer) === null) throw closedByServer();
  return answer[0] === HAS_TLS;
}

function handshakeFailure(error: Error & { code?: unknown }, tls: TlsSettings): Error {
  if (error instanceof HandshakeRetry) return error;
  if (error.code === "ECONNRESET" || error.name === "UnexpectedEof") {
    if (!tls.direct) return closedByServer();
    return Object.assign(closedByServer(), {
      message: "the server closed the connection (sslnegotiation=direct needs PostgreSQL 17)",
    });
  }
  // Node adds advice on its own flags, and OpenSSL a source position.
  const reason = error.message.replace(/; if the root CA.*|^\w+:error:\w+:|:[^:]*\.c:\d+:.*/gs, "").trim();
  const isVerdict = /certificate|constraint|subtree|key usage/i.test(reason) && !/alert/i.test(reason);
  const message = isVerdict
    ? `The server's certificate is not trusted: ${reason}. ${wayToTrust(reason, tls)}`
    : `The TLS handshake failed: ${reason}. The server's log may say why.`;
  return new TlsError(message, { cause: error });
}

/** @param reason the TLS library's message */
function wayToTrust(reason: string, { authority }: TlsSettings): string {
  const unverified = "For encryption without verification write sslmode=no-verify.";
  if (/expired|not yet valid|not ?valid ?yet/i.test(reason)) {
    return "Renew it, or correct this machine's clock.";
  }
  if (/not valid for name|NotValidForName|does not match certificate/i.test(reason)) {
    const anyName = authority === null ? "sslmode=verify-ca with sslrootcert=FILE" : "sslmode=verify-ca";
    return `Give a host that it names (with hostaddr=IP to dial another address), or accept any name: ${anyName}.`;
  }
  return authority === null
    ? `Give the file of its authority, or a self-signed certificate itself, as sslrootcert=FILE in the URL. ` +
      `With the Helm chart, set ca.secretName instead. ${unverified}`
    : `Only ${authority} is trusted: put the server's authority into it, or remove sslrootcert if a public ` +
      `authority signed the certificate. ${unverified}`;
}

/** It has a socket's `code`, since it is a fault of the network: a proxy whose server is down accepts and closes. */
export const closedByServer = (): Error =>
  Object.assign(new Error("the server closed the connection"), { code: "ECONNRESET" });
