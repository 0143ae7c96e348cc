/**
 * The two requests that an egress proxy gets: CONNECT (RFC 9110 §9.3.6), and a probe. CONNECT names the IP address
 * that the guard checked, never a host name, so the proxy resolves nothing (D3).
 */
import type { Socket } from "../../postgres/sockets.ts";
import type { EgressProxy } from "../../settings/egress.ts";
import { type ProxyCode, ProxyError } from "./faults.ts";

/** The head of an egress proxy's response. */
const MAX_PROXY_HEAD_BYTES = 16_384;

/**
 * Asks the proxy at the other end of `socket` for a tunnel. Afterwards the socket leads to the address. The caller
 * has the deadline, and closes the socket.
 * @throws ProxyError
 */
export async function openTunnel(
  socket: Socket,
  proxy: EgressProxy,
  address: string,
  port: number,
): Promise<void> {
  const authority = `${address.includes(":") ? `[${address}]` : address}:${port}`;
  const used = proxy.credential?.current ?? proxy;
  const { status, hasChallenge } = await exchange(
    socket,
    used,
    `CONNECT ${authority} HTTP/1.1\r\nHost: ${authority}`,
  );
  if (status >= 200 && status < 300) return;
  const code = codeOf(status, hasChallenge);
  if (code === "proxy_login_refused") proxy.credential?.reload(used); // the delivery is repeated (D4)
  throw new ProxyError(code, status);
}

/**
 * Sends a request that a proxy cannot forward: it has no target and no `Host`. Any status shows that it is alive.
 * @throws ProxyError
 */
export async function probeProxy(socket: Socket, proxy: EgressProxy): Promise<void> {
  await exchange(socket, proxy.credential?.current ?? proxy, "OPTIONS * HTTP/1.1\r\nMax-Forwards: 0");
}

/**
 * When the receiver refuses the connection, tinyproxy responds 500 and Squid 503. A wrong password gets 401 and 407.
 * Smokescreen denies a target with 407, too, but asks for no login.
 */
function codeOf(status: number, hasChallenge: boolean): ProxyCode {
  if (status >= 500) return "proxy_cannot_connect";
  return status === 401 || status === 407 && hasChallenge ? "proxy_login_refused" : "proxy_denied";
}

interface ProxyResponse {
  status: number;
  /** The response has `Proxy-Authenticate`. */
  hasChallenge: boolean;
}

async function exchange(socket: Socket, proxy: EgressProxy, start: string): Promise<ProxyResponse> {
  const authorization = proxy.authorization();
  const login = authorization === null ? "" : `Proxy-Authorization: ${authorization}\r\n`;
  const request = new TextEncoder().encode(`${start}\r\n${login}\r\n`);
  try {
    for (let sent = 0; sent < request.length;) sent += await socket.write(request.subarray(sent));
    return await readHead(socket);
  } catch (error) {
    throw error instanceof ProxyError ? error : new ProxyError("proxy_closed");
  }
}

/** Reads one byte at a time, because what follows the head belongs to the receiver. */
async function readHead(socket: Socket): Promise<ProxyResponse> {
  const byte = new Uint8Array(1);
  let line = "", status: number | null = null, hasChallenge = false;
  for (let count = 0; count < MAX_PROXY_HEAD_BYTES; count++) {
    if (await socket.read(byte) === null) throw new ProxyError("proxy_closed");
    const char = String.fromCharCode(byte[0]!);
    if (char !== "\n") {
      if (char !== "\r") line += char;
      if (status === null && !"HTTP/".startsWith(line.slice(0, 5))) break;
      continue;
    }
    if (status !== null && line === "") return { status, hasChallenge };
    hasChallenge ||= /^proxy-authenticate:/i.test(line);
    status ??= Number(/^HTTP\/1\.\d +(\d{3})\b/.exec(line)?.[1]);
    if (Number.isNaN(status)) break;
    line = "";
  }
  throw new ProxyError("proxy_not_http");
}
