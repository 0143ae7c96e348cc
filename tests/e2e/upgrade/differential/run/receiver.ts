/** A receiver that records its requests. A path that begins with a status, such as `/500`, responds with it. */
import { Buffer } from "node:buffer";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { Webhook } from "standardwebhooks";
import { challengeResponse } from "../../../../../clients/js/verify.js";
import { withoutIds } from "../compare/masks.ts";

/** The signing secret of the script's endpoints. */
export const SECRET = `whsec_${btoa("the secret of these endpoints 42")}`;

export interface Request {
  method: string;
  path: string;
  /** By their names as they were spelt. */
  headers: Record<string, string>;
  body: string;
  /** By the Standard Webhooks library. */
  verified: boolean;
}

export class Receiver implements AsyncDisposable {
  /** By path and `webhook-id`, so that a repeat counts once. */
  readonly #requests = new Map<string, Request>();
  readonly #server: Server = createServer(async (request, response) => {
    const body = Buffer.concat(await Array.fromAsync(request)).toString();
    const challenge = request.headers["webhook-challenge"];
    if (typeof challenge === "string") {
      response.setHeader("webhook-challenge-response", await challengeResponse(SECRET, challenge));
    }
    const key = `${request.url} ${request.headers["webhook-id"] ?? body}`;
    if (!this.#requests.has(key)) this.#requests.set(key, describe(request, body));
    response.writeHead(Number(/^\/(\d{3})\b/.exec(request.url!)?.[1] ?? 200)).end("thanks");
  });

  /** @returns its URL */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** The requests at or below a path, in an order that does not depend on their arrival. */
  at(path: string): Request[] {
    const order = ({ body }: Request): string => withoutIds(body.replace(/^.*?"data":/, ""));
    return [...this.#requests.values()].filter((request) => `${request.path}/`.startsWith(`${path}/`))
      .sort((a, b) => order(a).localeCompare(order(b)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
    await once(this.#server, "close");
  }
}

function describe({ method, url, rawHeaders, headers }: IncomingMessage, body: string): Request {
  const spelt = rawHeaders.flatMap((name, i) => i % 2 === 0 ? [[name, rawHeaders[i + 1]!]] : []);
  let verified = true;
  try {
    new Webhook(SECRET).verify(body, headers as Record<string, string>);
  } catch {
    verified = false;
  }
  // The length changes with an added field.
  const compared = spelt.filter(([name]) => name!.toLowerCase() !== "content-length");
  return { method: method!, path: url!, headers: Object.fromEntries(compared), body, verified };
}
