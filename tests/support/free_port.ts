/** Ports for servers that a test starts as programs, and that no other test takes before they listen or while they are down. */
import { once } from "node:events";
import { createServer, type Server } from "node:net";

/** The system hands out higher ones by itself. A client that keeps trying to connect could get its server's port there. */
const FIRST = 20_000, COUNT = 10_000;

const randomPort = () => FIRST + Math.floor(Math.random() * COUNT);

/**
 * A port that is this test file's until the file ends. The file listens on the port's twin, 10,000 lower, as a lock.
 * The system gives that lock to one thread of all processes, and takes it back when the thread ends.
 */
export function freePort(): number {
  for (;;) {
    const port = randomPort(), lock = listen(port - COUNT);
    if (lock === null) continue;
    using probe = listen(port);
    if (probe !== null) return port;
    lock.close();
  }
}

/** Null: the port is in use. */
function listen(port: number): Deno.Listener | null {
  try {
    return Deno.listen({ hostname: "127.0.0.1", port });
  } catch (error) {
    if (error instanceof Deno.errors.AddrInUse) return null;
    throw error;
  }
}

/** `freePort` for files that also run inside Node, which cannot listen synchronously. */
export async function reservePort(): Promise<number> {
  for (;;) {
    const port = randomPort(), lock = await listenLater(port - COUNT);
    if (lock === null) continue;
    await using probe = await listenLater(port);
    if (probe !== null) return port;
    lock.close();
  }
}

async function listenLater(port: number): Promise<Server | null> {
  const server = createServer().unref();
  try {
    await once(server.listen(port, "127.0.0.1"), "listening");
    return server;
  } catch (error) {
    if ((error as { code?: string }).code === "EADDRINUSE") return null;
    throw error;
  }
}
