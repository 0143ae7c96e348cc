/** A TCP server on this machine that a test puts in the place of PostgreSQL. */

/** Serves each connection with `serve`, and ends it then. */
export function listen(serve: (socket: Deno.Conn) => Promise<unknown>): Disposable & { url: string } {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  void (async () => {
    for await (const socket of listener) {
      serve(socket).catch(() => {}).finally(() => {
        try {
          socket.close();
        } catch {
          // it is closed
        }
      });
    }
  })();
  return {
    url: `postgres://shop:secret@127.0.0.1:${listener.addr.port}/shop`,
    [Symbol.dispose]: () => listener.close(),
  };
}
