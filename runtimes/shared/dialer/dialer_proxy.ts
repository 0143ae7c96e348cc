/** A tunnel through the egress proxy, as the stream that a `Connection` and `node:tls` take. */
import { once } from "node:events";
import net from "node:net";
import { CONNECT_TIMEOUT_MS } from "../../../lib/http/dial_result.ts";
import { ProxyError } from "../../../lib/http/proxy/faults.ts";
import { openTunnel } from "../../../lib/http/proxy/tunnel.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import type { EgressProxy } from "../../../lib/settings/egress.ts";
import { StreamSocket } from "../sockets/stream_socket.ts";
import { type Connector, TCP_KEEP_ALIVE_MS } from "./open_socket.ts";

/**
 * Opens tunnels to the checked address (D3). TLS runs through them, so the proxy sees no content.
 * @param handshake makes the TLS handshake on its target's `httpSocket`
 */
export function proxyConnector(
  proxy: EgressProxy,
  url: URL,
  address: string,
  handshake: Connector,
): Connector {
  const secure = url.protocol === "https:", port = Number(url.port || (secure ? 443 : 80));
  return (target, done, told) => {
    told?.("begun");
    connectThroughProxy(proxy, address, port).then((httpSocket) => {
      told?.("tcp");
      if (target.protocol !== "https:") return done(null, httpSocket); // `withIdentity` makes its own handshake
      handshake({ ...target, httpSocket }, (...result) => {
        if (result[0] !== null) httpSocket.destroy();
        done(...result);
      });
    }).catch((error) => done(error, null));
  };
}

/** @throws ProxyError, or `ETIMEDOUT` when the tunnel is not open in time */
async function connectThroughProxy(proxy: EgressProxy, address: string, port: number): Promise<net.Socket> {
  const stream = net.connect({ host: proxy.host, port: proxy.port, noDelay: true, autoSelectFamily: true });
  const socket = new StreamSocket(stream.setKeepAlive(true, TCP_KEEP_ALIVE_MS));
  let late = false;
  const timer = realTimers.after(CONNECT_TIMEOUT_MS, () => {
    late = true;
    stream.destroy(timedOut());
  });
  try {
    await once(stream, "connect").catch(() => Promise.reject(new ProxyError("proxy_unreachable")));
    await openTunnel(socket, proxy, address, port).catch((error) =>
      Promise.reject(late ? timedOut() : error)
    );
    return socket.release();
  } catch (error) {
    socket.close();
    throw error;
  } finally {
    realTimers.cancel(timer);
  }
}

const timedOut = (): Error =>
  Object.assign(new Error("the proxy opened no tunnel in time"), { code: "ETIMEDOUT" });
