/** Opens TCP and TLS sockets with the options and the deadline that every connection to a receiver has. */
import net, { type Socket } from "node:net";
import tls from "node:tls";
import { CONNECT_TIMEOUT_MS } from "../../../lib/http/dial_result.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { unpooled } from "./unpooled.ts";

/** TCP keep-alive probes after this much silence keep a NAT from forgetting the connection. */
export const TCP_KEEP_ALIVE_MS = 15 * SECOND_MS;

/** The parts of a URL that a socket needs. An IPv6 `hostname` has no brackets. */
export interface Target extends Pick<URL, "hostname" | "protocol" | "port"> {
  /** The handshake is made on this socket, and no other is opened. */
  httpSocket?: Socket;
}

/** `told` hears when the connection begins, and when TCP is established. */
export type Connector = (
  target: Target,
  done: (...result: [error: null, socket: Socket] | [error: Error, socket: null]) => void,
  told?: (step: "begun" | "tcp") => void,
) => void;

type Told = Parameters<Connector>[2];

/** Begins to connect. `options` other than `lookup` apply to https alone. */
export function createSocket(target: Target, options: tls.ConnectionOptions): Socket {
  const { hostname: host, httpSocket } = target, isTls = target.protocol === "https:";
  // The guard has chosen one address, so the runtime must not choose a family.
  const tcp = { host, port: Number(target.port || (isTls ? 443 : 80)), autoSelectFamily: false };
  if (!isTls) return net.connect({ ...tcp, lookup: options.lookup });
  const servername = net.isIP(host) === 0 ? host : undefined;
  // The socket keeps its ALPN list as a `Buffer`.
  return unpooled(() =>
    tls.connect({ ...options, ...tcp, servername, ALPNProtocols: ["http/1.1"], socket: httpSocket })
  );
}

/** Resolves when a socket of `createSocket` can carry a request, within `CONNECT_TIMEOUT_MS`. */
export function whenReady<S extends Socket>(socket: S): Promise<S> {
  socket.setNoDelay(true).setKeepAlive(true, TCP_KEEP_ALIVE_MS);
  return new Promise((resolve, reject) => {
    // The second timer lets a process that was busy first read what has arrived meanwhile (D4).
    let timer = realTimers.after(CONNECT_TIMEOUT_MS, () => {
      timer = realTimers.after(0, () => {
        const error = Object.assign(new Error("no connection in time"), { code: "UND_ERR_CONNECT_TIMEOUT" });
        socket.destroy(error);
        reject(error);
      });
    });
    socket.once(socket instanceof tls.TLSSocket ? "secureConnect" : "connect", () => {
      realTimers.cancel(timer);
      resolve(socket);
    }).on("error", (error) => {
      realTimers.cancel(timer);
      reject(error);
    });
  });
}

/** The TCP connection of an https target, for a handshake that the caller makes. */
export const openTcp = (plain: Connector, target: Target, told?: Told): Promise<Socket> =>
  new Promise((resolve, reject) =>
    plain(
      { ...target, protocol: "http:", port: target.port || "443" },
      (...[error, socket]) => error === null ? resolve(socket) : reject(error),
      told,
    )
  );
