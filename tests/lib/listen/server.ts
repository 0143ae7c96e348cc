/** The HTTP server of the service on a port of its own, and a client that sends bytes as they are. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { CONNECTION_LIMITS } from "../../../lib/listen/limits.ts";
import { HttpServer, type HttpServerOptions } from "../../../runtimes/shared/server/http_server.ts";
import { realClock, realTimers } from "../../../lib/runtime/ports.ts";
import { within } from "../../support/within.ts";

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
      const line = await Line.open(port);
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

/** Beyond it a client that does not read causes backpressure. */
const MAX_UNREAD = 65_536;

export class Line {
  text = "";
  readonly #socket: Socket;
  /** Received, and not yet asked for. A socket drops its own buffer when a write fails. */
  #unread = "";
  #over = false;
  #wake = () => {};

  private constructor(socket: Socket) {
    this.#socket = socket.setEncoding("utf8");
    socket.on("data", (text) => {
      this.#unread += text;
      if (this.#unread.length >= MAX_UNREAD) socket.pause();
      this.#wake();
    });
    for (const event of ["end", "error", "close"]) socket.on(event, () => (this.#over = true, this.#wake()));
  }

  static async open(port: number): Promise<Line> {
    const socket = connect({ host: "127.0.0.1", port, allowHalfOpen: true });
    await within("the connection opens", once(socket, "connect"));
    return new Line(socket);
  }

  send(text: string): Promise<void> {
    return new Promise((resolve, reject) =>
      this.#socket.write(text, (error) => error ? reject(error) : resolve())
    );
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
    this.#socket.destroy();
  }

  async #read(what: string): Promise<boolean> {
    if (this.#unread === "" && !this.#over) {
      await within(
        what,
        new Promise<void>((wake) => this.#wake = wake),
      );
    }
    const read = this.#unread;
    this.text += read;
    this.#unread = "";
    this.#socket.resume();
    return read !== "";
  }
}
