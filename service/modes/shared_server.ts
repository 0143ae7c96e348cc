/**
 * One HTTP server for modes that follow each other. To each mode it looks like a server of its own: closing it takes
 * the mode's handlers out and waits for their requests, but the port stays open until the service stops.
 */
import type { Client } from "../../lib/listen/client.ts";
import type { Listening, ListenOptions, Serve } from "../../lib/listen/listen.ts";
import type { Handlers } from "../wire_routes.ts";

export interface SharedServerDeps {
  serve: Serve;
  /** Responds between two modes. */
  fallback: Handlers;
  /** Asked before any mode. Null passes the request on. */
  intercept(request: Request, client: Client): Promise<Response> | null;
}

export class SharedServer {
  #server: Listening | null = null;
  #handlers: Handlers;
  /** Of the current mode. */
  #requests = new RequestCounter();
  #closing: Promise<void> | null = null;
  #isFinal = false;

  constructor(readonly d: SharedServerDeps) {
    this.#handlers = d.fallback;
  }

  get port(): number {
    return this.#server!.port;
  }

  /** What a mode gets as its host's `serve`. */
  readonly serve: Serve = async (options: ListenOptions) => {
    const requests = this.#requests = new RequestCounter();
    this.#handlers = options;
    const server = this.#server ??= await this.d.serve({
      ...options,
      answer: this.answer,
      answerPlain: (request, client) => {
        const response = this.#handlers.answerPlain?.(request, client);
        return response ? this.track(response) : null;
      },
      refuse: (status, method, target) => this.#handlers.refuse(status, method, target),
      failed: (error) => this.#handlers.failed(error),
    });
    return {
      port: server.port,
      close: () => {
        if (this.#isFinal) return this.close();
        this.#handlers = this.d.fallback;
        return requests.idle();
      },
      end: () => this.#isFinal ? server.end() : undefined,
    };
  };

  readonly answer = (request: Request, client: Client): Promise<Response> =>
    this.d.intercept(request, client) ?? this.track(this.#handlers.answer(request, client));

  /** The current mode's stop waits for this work as for a request. */
  track<T>(work: Promise<T>): Promise<T> {
    return this.#requests.count(work);
  }

  /** From now on, a mode that closes its server closes the real one. */
  makeFinal(): void {
    this.#isFinal = true;
  }

  close(): Promise<void> {
    return this.#closing ??= this.#server!.close();
  }

  end(): void {
    this.#server!.end();
  }
}

class RequestCounter {
  #open = 0;
  #idle: PromiseWithResolvers<void> | null = null;
  readonly #ended = (): void => {
    if (--this.#open === 0) this.#idle?.resolve();
  };

  count<T>(work: Promise<T>): Promise<T> {
    this.#open++;
    work.then(this.#ended, this.#ended);
    return work;
  }

  idle(): Promise<void> {
    return this.#open === 0 ? Promise.resolve() : (this.#idle ??= Promise.withResolvers()).promise;
  }
}
