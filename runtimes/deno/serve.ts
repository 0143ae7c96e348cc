/** The HTTP server on Deno Deploy. Its own front keeps clients from holding connections, and talks to `Deno.serve`. */
import { withoutBasePath } from "../../lib/listen/base_path.ts";
import { type Client, clientBehind, isProxy } from "../../lib/listen/client.ts";
import type { Listening, ListenOptions } from "../../lib/listen/listen.ts";

export async function serveWithDeno(
  { host, port, proxies, basePath, answer }: ListenOptions,
): Promise<Listening> {
  const listening = Promise.withResolvers<void>();
  const server = Deno.serve(
    { hostname: host, port, onListen: () => listening.resolve() },
    (request, { remoteAddr: { hostname } }) => {
      const header = (name: string) => request.headers.get(name) ?? "";
      const client: Client = isProxy(hostname, proxies)
        ? clientBehind(hostname, header, proxies)
        : { address: hostname, secure: false };
      return answer(withoutBasePath(request, basePath), client);
    },
  );
  server.finished.catch(listening.reject);
  await listening.promise;
  return { port: server.addr.port, close: () => server.shutdown(), end: () => {} };
}
