/** `listen --secret`: an endpoint delivers to this machine. Each request is verified, printed and forwarded. */
import { Buffer } from "node:buffer";
import { EVENT_TYPE_HEADER } from "../../../lib/events/bare_body.ts";
import { checkEventHeaders } from "../../../lib/http/event_headers.ts";
import { realNow } from "../../../lib/runtime/ports.ts";
import { DEADLINE_MS, MAX_LARGE_PAYLOAD_BYTES } from "../../../lib/limits.ts";
import { verifySigned } from "../../../lib/signing/verify.ts";
import { type Line, type Option, Refused } from "../../command.ts";
import { whyFetchFailed } from "../../api.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import { ENDPOINT_ID, SECRET, secretsOf } from "../verify.ts";
import { onOneLine } from "../../../clients/cli/text.js";
import {
  CHALLENGE_HEADER,
  CHALLENGE_RESPONSE_HEADER,
  challengeResponse,
  parseChallengeKey,
} from "../../../lib/signing/challenge.ts";
import { warnIneffective } from "../../option_warnings.ts";

/** Headers that are passed on to the application: those that belong to a delivery, besides any that an event may have. */
const FORWARDED = /^(webhook-.*|svix-.*|content-type|user-agent)$/;
const PORT = 9_000;

interface Answered {
  status: number;
  error: string | null;
  /** The application's `webhook-delivery` header. */
  control?: string | null;
}

export const FROM_ENDPOINT_OPTIONS: Record<string, Option> = {
  secret: {
    ...SECRET,
    about: "take an endpoint's real deliveries instead, and verify them: whsec_…, whpk_… or @FILE",
  },
  "endpoint-id": {
    ...ENDPOINT_ID,
    about: "with --secret: whk_…, with which a public key checks v2a instead of v1a, and passes challenges",
  },
  port: {
    value: "PORT",
    about: `with --secret: the port of the endpoint's URL, 0 for any free one (default ${PORT})`,
  },
  status: { value: "N", about: "with --secret: the response status without TARGET (default 204)" },
};

/** @param left how many requests end the command */
export async function listenToEndpoint(line: Line, forward: string | undefined, left: number): Promise<void> {
  const secrets = await secretsOf(line);
  const status = line.whole("status", 200, 599) ?? 204;
  if (forward !== undefined) warnIneffective(line, ["status"], "with TARGET, whose status is passed on");
  const port = line.whole("port", 0, 65_535) ?? PORT;
  const done = Promise.withResolvers<void>();
  const { host } = line;
  host.process.onStopSignal(done.resolve);
  const server = await host.serve({
    host: "127.0.0.1",
    port,
    proxies: [],
    timers: host.timers,
    clock: host.clock,
    async answer(request) {
      const answer = await receive(request, secrets, forward, status, line);
      if (--left <= 0) done.resolve();
      return answer;
    },
    refuse: (status) => new Response(null, { status }),
    failed: (error) => console.error(onOneLine(`a request failed: ${(error as Error).message}`)),
  }).catch((error: Error) => {
    throw new Refused(
      "port",
      `Cannot listen on 127.0.0.1:${port}: ${error.message}.`,
      "Choose another --port.",
    );
  });
  console.error(`listening on http://127.0.0.1:${server.port}; Ctrl-C stops it`);
  await done.promise;
  await inTime(server.close(), DEADLINE_MS, undefined, host.timers);
  server.end();
}

async function receive(
  request: Request,
  secrets: readonly string[],
  forward: string | undefined,
  status: number,
  line: Line,
): Promise<Response> {
  if (request.method !== "POST") return new Response(null, { status: 405, headers: { allow: "POST" } });
  if (Number(request.headers.get("content-length") ?? 0) > MAX_LARGE_PAYLOAD_BYTES) {
    return new Response(null, { status: 413 });
  }
  const body = Buffer.from(await request.arrayBuffer());
  const header = (name: string) => request.headers.get(name);
  const endpointId = line.text("endpoint-id"), challenge = header(CHALLENGE_HEADER);
  const signed = { header, body, endpointId }, nowSeconds = Math.floor(realNow() / 1_000);
  if (challenge) {
    const signer = secrets.find((secret) => verifySigned([secret], signed, nowSeconds).ok);
    return respondToChallenge(challenge, signer ?? secrets[0]!, endpointId, line);
  }
  const verdict = verifySigned(secrets, signed, nowSeconds);
  const shown = {
    at: new Date(realNow()).toISOString(),
    path: new URL(request.url).pathname,
    id: header("webhook-id"),
    type: header(EVENT_TYPE_HEADER) ?? typeOf(body),
    bytes: body.length,
    valid: verdict.ok,
    fault: verdict.ok ? null : verdict.fault,
  };
  const answered: Answered = !verdict.ok
    ? { status: 400, error: null }
    : forward === undefined
    ? { status, error: null }
    : await handOn(forward, request.headers, body);
  const text = body.toString();
  const what = verdict.ok ? "✓ verified" : `✗ ${verdict.fault}: ${verdict.message}`;
  const next = answered.error ?? `answered ${answered.status}`;
  const head = [shown.at, shown.id ?? "-", shown.type ?? "-", `${what}; ${next}`];
  line.answer(
    { ...shown, answered: answered.status, error: answered.error, body: text },
    `${head.map(onOneLine).join(" ")}\n${text}`,
  );
  // The application's answer text stays here. The sender needs only the status and `webhook-delivery`.
  const headers = answered.control ? { "webhook-delivery": answered.control } : undefined;
  return new Response(null, { status: answered.status, headers });
}

/** A challenge is no delivery, so it is not forwarded. */
function respondToChallenge(
  challenge: string,
  secret: string,
  endpointId: string | undefined,
  line: Line,
): Response {
  const key = parseChallengeKey(secret, endpointId);
  if (key === null) {
    line.notice("Cannot respond to a challenge: give a whsec_ secret, or a public key and --endpoint-id.");
    return new Response(null, { status: 400 });
  }
  line.notice("responded to a verification challenge");
  const headers = { [CHALLENGE_RESPONSE_HEADER]: challengeResponse(key, challenge) };
  return new Response(null, { status: 204, headers });
}

async function handOn(url: string, from: Headers, body: Uint8Array<ArrayBuffer>) {
  const headers = new Headers(
    [...from].filter(([name, value]) =>
      FORWARDED.test(name) || checkEventHeaders({ [name]: value }).length === 0
    ),
  );
  try {
    const signal = AbortSignal.timeout(DEADLINE_MS);
    const response = await fetch(url, { method: "POST", headers, body, redirect: "manual", signal });
    await response.body?.cancel();
    return { status: response.status, error: null, control: response.headers.get("webhook-delivery") };
  } catch (error) {
    return { status: 502, error: `cannot forward to ${url}: ${whyFetchFailed(error)}` };
  }
}

function typeOf(body: Uint8Array): string | null {
  try {
    const { type } = JSON.parse(new TextDecoder().decode(body));
    return typeof type === "string" ? type : null;
  } catch {
    return null;
  }
}
