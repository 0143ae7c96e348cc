/**
 * The load generator: HTTP/1.1 by hand on keep-alive sockets, because it shares the cores with what it measures. One
 * request at a time on a connection, and a new connection when none is idle, up to the size of a client's pool.
 */
import { Buffer } from "node:buffer";

const MAX_CONNECTIONS = 64;
/** Below the time after which the service closes an idle connection, which a long run would otherwise meet. */
const MAX_IDLE_MS = 30_000;
const READ_BYTES = 64 * 1_024;
const LAST_CHUNK = "\r\n0\r\n\r\n";

export interface Post {
  path: string;
  /** The API key, or a header that stands in its place. */
  key: string | [name: string, value: string];
  body: string;
  idempotencyKey?: string | undefined;
  /** Any other status fails the run. */
  status: number;
  /** A 429 or 503 is returned too, for a load that may be more than the service can take. */
  mayOverload?: boolean;
}

interface Connection {
  socket: Deno.TcpConn;
  input: Buffer;
  idleSince: number;
}

export class Producer implements Disposable {
  readonly #idle: Connection[] = [];
  readonly #waiting: (() => void)[] = [];
  #busy = 0;

  constructor(readonly port: number) {}

  /** @returns the response, head and body, as it came. @throws on an unexpected status */
  async post(post: Post): Promise<string> {
    if (this.#busy < MAX_CONNECTIONS) this.#busy++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await this.#exchange(post);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#busy--;
      else next();
    }
  }

  /** @param events the JSON of each. @throws unless the service accepts all of them */
  async postBatch(key: string, events: readonly string[], idempotencyKey?: string): Promise<void> {
    const body = `{"events":[${events.join()}]}`;
    const response = await this.post({ path: "/v1/events/batch", key, body, idempotencyKey, status: 200 });
    const refusal = response.indexOf('{"error":');
    if (refusal >= 0) throw new Error(`Cannot trust this run: ${response.slice(refusal, refusal + 500)}`);
  }

  async #exchange({ path, key, body, idempotencyKey, status, mayOverload }: Post): Promise<string> {
    while ((this.#idle[0]?.idleSince ?? Infinity) < Date.now() - MAX_IDLE_MS) {
      this.#idle.shift()!.socket.close();
    }
    const connection = this.#idle.pop() ?? await this.#connect();
    const credential = typeof key === "string" ? `authorization: Bearer ${key}` : key.join(": ");
    const request = Buffer.from(
      `POST ${path} HTTP/1.1\r\nhost: 127.0.0.1:${this.port}\r\n${credential}\r\n` +
        (idempotencyKey === undefined ? "" : `idempotency-key: ${idempotencyKey}\r\n`) +
        "user-agent: bench/1\r\naccept: application/json\r\ncontent-type: application/json\r\n" +
        `content-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`,
    );
    try {
      for (let at = 0; at < request.length;) at += await connection.socket.write(request.subarray(at));
      const response = await readResponse(connection);
      if (!response.startsWith(`HTTP/1.1 ${status} `) && !(mayOverload && isOverload(response))) {
        throw new Error(`the response is ${response.slice(0, 1_500)}`);
      }
      connection.idleSince = Date.now();
      this.#idle.push(connection);
      return response;
    } catch (error) {
      connection.socket.close();
      throw new Error(`Cannot trust this run: POST ${path}: ${(error as Error).message}`, { cause: error });
    }
  }

  [Symbol.dispose](): void {
    for (const { socket } of this.#idle.splice(0)) socket.close();
  }

  async #connect(): Promise<Connection> {
    const socket = await Deno.connect({ hostname: "127.0.0.1", port: this.port });
    socket.setNoDelay(true);
    return { socket, input: Buffer.allocUnsafeSlow(READ_BYTES), idleSince: 0 };
  }
}

export const isOverload = (response: string): boolean => /^HTTP\/1\.1 (429|503) /.test(response);

async function readResponse({ socket, input }: Connection): Promise<string> {
  let text = "";
  do {
    const read = await socket.read(input);
    if (read === null) throw new Error(`the connection was closed after "${text}"`);
    text += input.toString("latin1", 0, read);
  } while (!isComplete(text));
  return text;
}

/** Whether `text`, a character a byte, is a whole response: of the length it states, or up to its last chunk. */
export function isComplete(text: string): boolean {
  const end = text.indexOf("\r\n\r\n");
  if (end < 0) return false;
  const length = /\r\ncontent-length: *(\d+)/i.exec(text.slice(0, end));
  return length === null ? text.endsWith(LAST_CHUNK) : text.length >= end + 4 + Number(length[1]);
}
