/** The HTTP server of the service on a port of its own, and a client that sends bytes as they are. */
import { HttpServer, type HttpServerOptions } from "../../runtimes/shared/server/http_server.ts";
import { CONNECTION_LIMITS } from "../../lib/limits.ts";
import { realClock, realTimers } from "../../lib/runtime/ports.ts";
import { within } from "../support/within.ts";

/** The service's limits, with deadlines that no test reaches unless it sets them. */
export const PATIENT = { ...CONNECTION_LIMITS, headMs: 600_000, requestMs: 600_000, lookEveryMs: 50 };

export const HEAD = "Host: a\r\n";
export const get = (path: string, more = "") => `GET ${path} HTTP/1.1\r\n${HEAD}${more}\r\n`;
export const echoPath = (request: Request) =>
  Promise.resolve(new Response(`<${new URL(request.url).pathname}>`));

export interface Served extends AsyncDisposable {
  port: number;
  server: HttpServer;
  connect(text?: string): Promise<Line>;
}

export async function serve(
  answer: HttpServerOptions["answer"],
  more: Partial<HttpServerOptions> = {},
): Promise<Served> {
  const server = new HttpServer({
    host: "127.0.0.1",
    port: 0,
    proxies: [],
    timers: realTimers,
    clock: realClock,
    answer,
    refuse: (status) => new Response(null, { status }),
    failed: (error) => {
      throw error;
    },
    ...more,
  });
  const port = await server.listen(), lines: Line[] = [];
  return {
    port,
    server,
    async connect(text = "") {
      const line = new Line(await Deno.connect({ hostname: "127.0.0.1", port }));
      lines.push(line);
      await line.send(text);
      return line;
    },
    async [Symbol.asyncDispose]() {
      for (const line of lines) line.close();
      server.end();
      await within("the server ends", server.close());
      server.end();
    },
  };
}

export class Line {
  text = "";
  #open = true;

  constructor(readonly conn: Deno.TcpConn) {}

  async send(text: string): Promise<void> {
    const bytes = new TextEncoder().encode(text);
    for (let at = 0; at < bytes.length;) at += await this.conn.write(bytes.subarray(at));
  }

  /** Reads until the text matches. */
  async until(enough: RegExp): Promise<string> {
    while (!enough.test(this.text)) {
      if (!await this.#read(String(enough))) throw new Error(`closed before ${enough}: ${this.text}`);
    }
    return this.text;
  }

  /** Reads until the server closes. */
  async ended(): Promise<string> {
    while (await this.#read("the end of the connection"));
    return this.text;
  }

  close(): void {
    if (this.#open) this.conn.close();
    this.#open = false;
  }

  async #read(what: string): Promise<boolean> {
    const buffer = new Uint8Array(65_536);
    const read = await within(what, this.conn.read(buffer).catch(() => null));
    if (read !== null) this.text += new TextDecoder().decode(buffer.subarray(0, read));
    return read !== null;
  }
}
