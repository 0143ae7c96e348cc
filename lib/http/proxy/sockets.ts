/** The egress proxy over a host's `Sockets`, for the health check and for `pylota-webhooks doctor`. */
import { SECOND_MS } from "../../limits.ts";
import { closeQuietly, type Socket, type Sockets } from "../../postgres/sockets.ts";
import type { Timers } from "../../runtime/ports.ts";
import type { EgressProxy } from "../../settings/egress.ts";
import { ProxyError, type ProxyFault } from "./faults.ts";
import { openTunnel, probeProxy } from "./tunnel.ts";

/** An egress proxy that does not respond to a probe in this time is away. */
export const PROXY_PROBE_MS = 2 * SECOND_MS;

/** The same sockets, whose TCP connections go through the proxy. Their `connectTcp` throws `ProxyError`. */
export const tunnelledSockets = (sockets: Sockets, proxy: EgressProxy): Sockets => ({
  ...sockets,
  connectTcp: (address, port, signal) =>
    connectAndAsk(sockets, proxy, signal, (socket) => openTunnel(socket, proxy, address, port)),
});

/** @returns null when the proxy responds within `PROXY_PROBE_MS`. Never rejects. */
export async function checkProxy(
  sockets: Sockets,
  proxy: EgressProxy,
  timers: Timers,
): Promise<ProxyFault | null> {
  const deadline = new AbortController(), timer = timers.after(PROXY_PROBE_MS, () => deadline.abort());
  try {
    closeQuietly(await connectAndAsk(sockets, proxy, deadline.signal, (socket) => probeProxy(socket, proxy)));
    return null;
  } catch (error) {
    return error instanceof ProxyError && error.code === "proxy_not_http" ? error.code : "proxy_unreachable";
  } finally {
    timers.cancel(timer);
  }
}

async function connectAndAsk(
  sockets: Sockets,
  { host, port }: EgressProxy,
  signal: AbortSignal | undefined,
  ask: (socket: Socket) => Promise<void>,
): Promise<Socket> {
  const socket = await sockets.connectTcp(host, port, signal).catch(() => {
    throw new ProxyError("proxy_unreachable");
  });
  const abort = (): void => closeQuietly(socket);
  signal?.addEventListener("abort", abort);
  try {
    signal?.throwIfAborted();
    await ask(socket);
    return socket;
  } catch (error) {
    closeQuietly(socket);
    throw signal?.aborted ? signal.reason : error;
  } finally {
    signal?.removeEventListener("abort", abort);
  }
}
