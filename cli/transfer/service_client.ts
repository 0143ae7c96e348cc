/**
 * Calls the transfer routes of a running service with `PM_TRANSFER_KEY`. Every call may be repeated, so a broken
 * connection, a restart of the service and a page that was damaged on its way are retried with backoff.
 */
import { transferStatus } from "../../actors/transfer/status.ts";
import { isFromService } from "../../clients/cli/service.js";
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { realClock, realTimers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { transferKey } from "../../lib/settings/config_vars.ts";
import { checksumOf, page } from "../../lib/store/transfer/page.ts";
import { TRANSFER_PREFIX } from "../../routes/transfer/route.ts";
import { refusal, whyFetchFailed } from "../api.ts";
import { CommandLineError, Refused } from "../command.ts";
import { TransferClient, type Transport } from "./transfer_client.ts";

const SCHEME = /^api\+/i;
const RESPONSE_MS = 50 * SECOND_MS;
/** One call is retried for so long. */
const RETRY_FOR_MS = 2 * MINUTE_MS;
const FIRST_RETRY_MS = 50, MAX_RETRY_MS = 2 * SECOND_MS;
/** Damage that recurs this often is not chance. */
const MAX_DAMAGED = 3;

/** `api+https://hooks.example.com` names a service. Null: the text names a store. @throws CommandLineError */
export function serviceUrlIn(option: string, text: string): URL | null {
  if (!SCHEME.test(text.trim())) return null;
  const url = URL.parse(text.trim().replace(SCHEME, ""));
  if (url === null || !/^https?:$/.test(url.protocol) || url.search !== "" || url.hash !== "") {
    throw new CommandLineError(`${option} must name a service like this: api+https://hooks.example.com`);
  }
  if (url.username !== "" || url.password !== "") {
    throw new CommandLineError(`${option} must hold no credentials: set PM_TRANSFER_KEY`);
  }
  return url;
}

type Outcome = { kind: "ok"; value: unknown } | { kind: "refused" | "away" | "damaged"; error: Refused };

/** @throws Refused without a usable `PM_TRANSFER_KEY` */
export function serviceClient(
  url: URL,
  env: Readonly<Record<string, string>>,
  notice: (text: string) => void,
): TransferClient {
  const base = url.href.replace(/\/$/, "");
  return new TransferClient(
    `api+${base}`,
    retryingTransport({ base, key: keyIn(env, base), send: fetch }, notice),
  );
}

interface Service {
  base: string;
  key: string;
  send(request: Request): Promise<Response>;
}

export function retryingTransport(service: Service, notice: (text: string) => void = () => {}): Transport {
  let hasResponded = false;
  return async (path, body) => {
    const until = realClock() + RETRY_FOR_MS;
    for (let delay = FIRST_RETRY_MS, damaged = 0;; delay = Math.min(2 * delay, MAX_RETRY_MS)) {
      const outcome = await call(service, path, body);
      hasResponded ||= outcome.kind === "ok" || outcome.error.code === "unavailable";
      if (outcome.kind === "ok") return outcome.value;
      const isFinal = outcome.kind === "refused" || outcome.kind === "damaged" && ++damaged === MAX_DAMAGED;
      // A wrong URL is not waited for.
      if (isFinal || !hasResponded || realClock() > until) throw outcome.error;
      if (delay === FIRST_RETRY_MS && outcome.error.code !== "unavailable") {
        notice(`${outcome.error.message} Retrying.`);
      }
      await pause(delay, realTimers);
    }
  };
}

function keyIn({ PM_TRANSFER_KEY: key }: Readonly<Record<string, string>>, base: string): string {
  const fault = key ? transferKey.safeParse(key).error?.issues[0]?.message : "is not set";
  if (fault === undefined) return key!;
  throw new Refused(
    "client_settings",
    `Cannot call ${base}: PM_TRANSFER_KEY ${fault}.`,
    "Set it to the same value here and for the service.",
  );
}

async function call({ base, key, send }: Service, path: string, body: unknown): Promise<Outcome> {
  let response: Response, text: string;
  try {
    response = await send(
      new Request(base + TRANSFER_PREFIX + path, {
        method: body === undefined ? "GET" : "POST",
        headers: { authorization: `Bearer ${key}`, "content-type": "application/json" },
        body: body === undefined ? null : JSON.stringify(body),
        signal: AbortSignal.timeout(RESPONSE_MS),
        redirect: "error", // the key must reach nobody but the service
      }),
    );
    text = await response.text();
  } catch (error) {
    const message = `Cannot reach ${base}: ${whyFetchFailed(error)}.`;
    return {
      kind: "away",
      error: new Refused("unreachable", message, "Check the URL, and that the service runs."),
    };
  }
  if (!response.ok || !isFromService(response)) return refusedBy(base, response, text);
  const value = parseResponse(path, text);
  if (value !== null) return { kind: "ok", value };
  const message = `Cannot use a response of ${base}: it is damaged.`;
  return {
    kind: "damaged",
    error: new Refused("damaged", message, "Check the URL, and any proxy on the way."),
  };
}

/** Null: it is not what the route responds. */
function parseResponse(path: string, text: string): unknown {
  try {
    const value: unknown = JSON.parse(text);
    if (path === "/import/pages" || path.startsWith("/promotion/")) return value;
    if (path !== "/export") return transferStatus.parse(value);
    const parsed = page.parse(value);
    return checksumOf(parsed) === parsed.checksum ? parsed : null;
  } catch {
    return null;
  }
}

function refusedBy(base: string, response: Response, text: string): Outcome {
  const { status } = response, { code, message, fix, details } = refusal(response, text, base);
  if (code === "route_not_found" || code === "unexpected_answer") {
    const error = new Refused(
      "unexpected_answer",
      `Cannot use the response of ${base}: status ${status}.`,
      "Check the URL, and upgrade the service if it has no routes for a transfer.",
    );
    return { kind: status >= 500 || status === 429 ? "away" : "refused", error };
  }
  const error = new Refused(code, `${base}: ${message}`, fix, details);
  if (status >= 500) return { kind: "away", error };
  return { kind: message.includes("page.checksum") ? "damaged" : "refused", error };
}
