/**
 * A command's API calls over `node:http`. Node's `fetch` loads undici and compiles its WebAssembly parser, which takes
 * longer than all the rest of a command. This handles only a direct connection that opens promptly. Anything else goes to
 * `fetch` before a byte of the request is sent, so proxies and the errors of DNS, TCP and TLS are those of `fetch`.
 */
import { Buffer } from "node:buffer";
import type { ClientRequest, IncomingMessage } from "node:http";
import process from "node:process";
import { text } from "node:stream/consumers";
import type { TextFetch, TextRequest, TextResponse } from "../../cli/text_fetch.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { realTimers } from "../../lib/runtime/ports.ts";

const CONNECT_MS = 2 * SECOND_MS;
const REDIRECTS = [301, 302, 303, 307, 308];
/** Firewalls may refuse a request without the first two, which `fetch` sends too. */
const HEADERS = { "user-agent": "node", accept: "*/*", "accept-encoding": "identity" };

export const directFetch: TextFetch = async (url, sent) => {
  const request = mayUseProxy() ? null : await connect(url, sent).catch(() => null);
  return request === null ? await fetch(url, sent) : await exchange(request, sent);
};

/** Node was told to follow `HTTP_PROXY`, or undici is loaded already, perhaps with a preload's dispatcher. */
function mayUseProxy(): boolean {
  const { NODE_USE_ENV_PROXY, NODE_OPTIONS = "" } = process.env;
  return Boolean(NODE_USE_ENV_PROXY) ||
    [NODE_OPTIONS, ...process.execArgv].some((options) => /use.env.proxy/.test(options)) ||
    Object.getOwnPropertySymbols(globalThis).some(({ description }) =>
      description?.startsWith("undici.globalDispatcher")
    );
}

/** A request that has its connection, and has sent nothing. Null: the URL has a login, which `fetch` refuses. */
async function connect(url: string, { method, headers, signal }: TextRequest): Promise<ClientRequest | null> {
  const { protocol, username, password } = new URL(url), isTls = protocol === "https:";
  if (username !== "" || password !== "") return null;
  const request = process.getBuiltinModule(isTls ? "node:https" : "node:http")
    .request(url, { method, headers: { ...HEADERS, ...headers }, signal });
  const timer = realTimers.after(CONNECT_MS, () => request.destroy(new Error("the connection is slow")));
  return await new Promise<ClientRequest>((resolve, reject) => {
    request.on("error", reject).once("socket", (socket) => {
      if (request.reusedSocket) resolve(request);
      else socket.once(isTls ? "secureConnect" : "connect", () => resolve(request));
    });
  }).finally(() => realTimers.cancel(timer));
}

async function exchange(request: ClientRequest, { body, signal }: TextRequest): Promise<TextResponse> {
  try {
    if (body) request.setHeader("content-length", Buffer.byteLength(body));
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request.on("error", reject).on("response", resolve).end(body ?? undefined);
    });
    const status = response.statusCode!;
    if (REDIRECTS.includes(status)) throw new Error("unexpected redirect");
    const received = await text(response);
    return {
      ok: status >= 200 && status < 300,
      status,
      headers: { get: (name) => response.headersDistinct[name.toLowerCase()]?.join(", ") ?? null },
      text: async () => received,
    };
  } catch (error) {
    request.destroy();
    throw signal.aborted ? signal.reason : asFetchError(error as Error);
  }
}

/** Gives an error the message that `fetch` has for it. */
function asFetchError(error: NodeJS.ErrnoException & { reason?: string }): Error {
  if (error.code === "ECONNRESET" && error.syscall === undefined) return new Error("other side closed");
  if (!error.code?.startsWith("HPE_")) return error;
  return new Error(`Response does not match the HTTP/1.1 protocol (${error.reason})`);
}
