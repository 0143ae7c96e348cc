/** The port to a host's HTTP server: where the service listens, and what it is asked. */
import { OperatorError } from "../errors.ts";
import type { Timers } from "../runtime/ports.ts";
import type { Client, Proxies } from "./client.ts";
import type { AnyResponse, PlainRequest } from "./plain_messages.ts";

/** Null, with the body untouched: the request is one for `answer`. */
export type AnswerPlain = (request: PlainRequest, client: Client) => Promise<AnyResponse> | null;

export interface ListenOptions {
  host: string;
  port: number;
  proxies: Proxies;
  /** The server removes this path from each request that begins with it (`base_path.ts`). */
  basePath?: string | undefined;
  /** How long a connection stays open between two requests. Default: `IDLE_TIMEOUT_MS`. */
  idleMs?: number | undefined;
  /**
   * The paths of an API whose clients do not limit their connections, such as `/api/v1/`. A client may then have
   * `burstPerClient` connections, and as many requests to these paths. Its other requests keep their limit.
   */
  burstPrefix?: string | undefined;
  /** The connections that the process has file descriptors for. Absent: not known. */
  maxConnections?: number | undefined;
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
  answer(request: Request, client: Client): Promise<Response>;
  /** Asked first by a host for which a `Request` is costly. The response is the same as that of `answer`. */
  answerPlain?: AnswerPlain | undefined;
  /** The answer to a request that nothing is made of: one that cannot be read (400), or one too many of its client (429). */
  refuse(status: 400 | 429, method: string, target?: string): Response;
  /** A request could not be answered, which is a fault of ours. Its connection ends. */
  failed(error: unknown): void;
}

export interface Listening {
  readonly port: number;
  /** Takes no new connection. Resolves when all requests under way are answered. */
  close(): Promise<void>;
  /** Cuts off who is left. */
  end(): void;
}

/** Starts an HTTP server. Rejects when the address cannot be listened on. */
export type Serve = (options: ListenOptions) => Promise<Listening>;

/** The address cannot be listened on; the message says what to change. */
class ListenError extends OperatorError {
  override name = "ListenError";
}

/** Throws `ListenError`. */
export async function listen(serve: Serve, options: ListenOptions): Promise<Listening> {
  const { host, port } = options;
  try {
    return await serve(options);
  } catch (error) {
    throw new ListenError(
      `Cannot listen on ${host}:${port}: ${(error as Error).message}. ` +
        "Stop what listens there, or set PM_HOST and PM_PORT to a free address.",
      { cause: error },
    );
  }
}

/** Marks a response whose body is sent while it is produced. Our server does not buffer it, and neither does nginx. */
export const STREAMED = { "x-accel-buffering": "no" } as const;

export const isStreamed = ({ headers }: Response): boolean => headers.has("x-accel-buffering");
