/** The HTTP server on Deno Deploy. Its own front keeps clients from holding connections, and talks to `Deno.serve`. */
import { type Client, clientBehind, isProxy } from "../../lib/listen/client.ts";
import type { Listening, ListenOptions } from "../../lib/listen/listen.ts";

export async function serveWithDeno({ host, port, proxies, answer }: ListenOptions): Promise<Listening> {
  const listening = Promise.withResolvers<void>();
  const server = Deno.serve(
    { hostname: host, port, onListen: () => listening.resolve() },
    (request, { remoteAddr: { hostname } }) => {
      const header = (name: string) => request.headers.get(name) ?? "";
      const client: Client = isProxy(hostname, proxies)
        ? clientBehind(hostname, header, proxies)
        : { address: hostname, secure: false };
      return answer(request, client);
    },
  );
  server.finished.catch(listening.reject);
  await listening.promise;
  return { port: server.addr.port, close: () => server.shutdown(), end: () => {} };
}
