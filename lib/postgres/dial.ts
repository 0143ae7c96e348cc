/**
 * Opens the socket to a PostgreSQL server and negotiates TLS, on the host's `Sockets`. `pg` would use `node:tls`,
 * which is reported to fail on Deno Deploy.
 */
import { Buffer } from "node:buffer";
import { type Address, TlsError } from "./address.ts";
import type { Socket, Sockets } from "./sockets.ts";

/** The protocol's SSLRequest: its length, 8, and the code 80877103. */
const SSL_REQUEST = Buffer.from("0000000804d2162f", "hex");

/** @param opened gets each socket before anything is awaited from it. @throws what the network says */
export async function dial(
  { host, port, socket, tls, named, authority }: Address,
  sockets: Sockets,
  opened: (socket: Socket) => void,
): Promise<Socket> {
  if (socket !== null) {
    const local = await sockets.connectUnix(`${socket}/.s.PGSQL.${port}`);
    opened(local);
    return local;
  }
  const caCerts = tls === "off" || authority === null ? [] : [await authorityIn(authority, sockets)];
  const plain = await sockets.connectTcp(host, port);
  opened(plain);
  if (tls === "off") return plain;
  try {
    await plain.write(SSL_REQUEST);
    const answer = new Uint8Array(1);
    if (await plain.read(answer) === null) throw closedByServer();
    if (answer[0] !== 83) { // not S: it has no TLS
      if (tls === "asked") return plain;
      throw new TlsError("The server has no TLS, and the URL asks for it with sslmode or sslrootcert.");
    }
    const secure = await sockets.startTls(plain, { hostname: host, verifyHostname: named, caCerts });
    opened(secure);
    await secure.handshake().catch((error) => {
      closeQuietly(secure);
      if (error.code === "ECONNRESET" || error.name === "UnexpectedEof") throw closedByServer();
      throw new TlsError(
        `The server's certificate is not trusted: ${error.message}. ${wayToTrust(error.message)}`,
        { cause: error },
      );
    });
    return secure;
  } catch (error) {
    closeQuietly(plain);
    throw error;
  }
}

/** @param reason the TLS library's message */
function wayToTrust(reason: string): string {
  if (/expired/i.test(reason)) return "Renew it.";
  if (/not valid for name|does not match certificate/i.test(reason)) {
    return "Give a host that it names, or let it name another one: sslmode=verify-ca in the URL.";
  }
  return "Give the file of its authority as sslrootcert=FILE in the URL. In a network that you trust you can do " +
    "without TLS: sslmode=disable.";
}

async function authorityIn(file: string, sockets: Sockets): Promise<string> {
  try {
    return await sockets.readCertificate(file);
  } catch (error) {
    throw new TlsError(`The file ${file} of the URL's sslrootcert cannot be read.`, { cause: error });
  }
}

/** It has a socket's `code`, since it is a fault of the network: a proxy whose server is down accepts and closes. */
export const closedByServer = (): Error =>
  Object.assign(new Error("the server closed the connection"), { code: "ECONNRESET" });

export function closeQuietly(socket: Socket | null): void {
  try {
    socket?.close();
  } catch {
    // it is closed
  }
}
