/** Deno's own sockets for the PostgreSQL client. They work on Deno Deploy, too. */
import type { Sockets } from "../../lib/postgres/sockets.ts";
import { realClock, realRandom, realTimers } from "../../lib/runtime/ports.ts";

export const sockets: Sockets = {
  async connectTcp(hostname, port, signal) {
    const socket = await Deno.connect({ hostname, port, ...signal && { signal } });
    socket.setNoDelay(true);
    socket.setKeepAlive(true);
    return socket;
  },
  connectUnix: (path) => Deno.connect({ transport: "unix", path }),
  startTls: (socket, { hostname, verifyHostname, caCerts }) =>
    Deno.startTls(socket as Deno.TcpConn, {
      hostname,
      unsafelyDisableHostnameVerification: !verifyHostname,
      caCerts,
    }),
  readCertificate: (path) => Deno.readTextFile(path),
};

/** What a `Connection` or a `Relay` needs in a command, outside the service. */
export const postgresPorts = { timers: realTimers, random: realRandom, clock: realClock, sockets };
