/** A snapshot's endpoints in each form of store format 5. Each has a tenant of its own, and most have work waiting. */
import { SECOND_MS } from "../../../lib/limits.ts";
import { reply } from "../../lib/http/auth/support.ts";
import { issue } from "../../lib/http/mutual_tls/certificates.ts";
import { returning } from "../../actors/delivery/transform/code.ts";
import { type Answer, response, type Script } from "../network.ts";
import { attempts } from "../rows.ts";
import type { World } from "../world.ts";
import { attemptFacts, type ReceiverFacts } from "./facts.ts";

interface Form {
  settings: Partial<Parameters<World["endpoint"]>[2]>;
  /** What its receiver does before the snapshot. Default: 500, so that a retry waits. */
  answer?: Script | Answer;
  /** The data of its events. */
  events?: object[];
  expected: Partial<ReceiverFacts>;
}

const TOKEN_URL = "https://login.example.com/token";
const basic = (pair: string): string => `Basic ${btoa(pair)}`;

function forms(now: number): Record<string, Form> {
  const authority = issue("Authority", { isAuthority: true }),
    client = issue("client", { issuer: authority });
  const oauth2 = { token_url: TOKEN_URL, client_id: "orders", client_secret: "s3cret", scopes: "a b" };
  const code = returning(
    "{ body: `${event.data.n},${Math.random()}`, contentType: 'text/csv', cancel: !event.data.n }",
  );
  const refused = {
    kind: "failed",
    error: "connect",
    cause: "connection_refused",
    detail: "ECONNREFUSED",
  } as const;
  return {
    basic: {
      settings: { auth: { type: "basic", username: "shop", password: "pass:word" } },
      expected: { headers: { authorization: basic("shop:pass:word") } },
    },
    bearer: {
      settings: { auth: { type: "bearer", token: "t-2" } },
      expected: { headers: { authorization: "Bearer t-2" } },
    },
    oauth2: {
      settings: { auth: { type: "oauth2", ...oauth2, audience: "api" } },
      expected: {
        headers: { authorization: "Bearer before" }, // the stored token
        token: {
          url: TOKEN_URL,
          authorization: basic("orders:s3cret"),
          form: { grant_type: "client_credentials", scope: "a b", audience: "api" },
          value: "fetched",
        },
      },
    },
    tls: {
      settings: { tls: { client_certificate: client.cert, client_key: client.key, ca: authority.cert } },
      answer: { kind: "failed", error: "tls", cause: "certificate_expired", detail: "CERT_HAS_EXPIRED" },
      expected: { tls: { certificate: client.cert, ca: authority.cert } },
    },
    schedule: {
      settings: { retry_schedule: [100, 7], timeout_seconds: 25, success_statuses: [302] },
      expected: {
        notBefore: now + 90 * SECOND_MS,
        timeoutMs: 25 * SECOND_MS,
        status: 302,
        schedule: [100, 7],
      },
    },
    slow: {
      settings: { max_per_second: 0.02 },
      answer: 200,
      events: [{ n: 1 }],
      expected: { notBefore: now + 50 * SECOND_MS, gapMs: 50 * SECOND_MS },
    },
    integration: {
      settings: { integration: "slack" },
      expected: { integration: "slack", bodyHas: '"blocks":' },
    },
    code: {
      settings: { code },
      events: [{ n: 0 }, { n: 1 }],
      expected: { headers: { "content-type": "text/csv" }, bodyHas: "2,0.", skips: { n: 0 } },
    },
    fallback: {
      settings: {},
      answer: ({ address }) => address.endsWith(".34") ? refused : 500,
      expected: {},
    },
    // The last, so that the endpoints' revision names it.
    throttled: {
      settings: {},
      answer: response(429, "120"),
      expected: { notBefore: now + 120 * SECOND_MS, holdsNewEvents: true },
    },
  };
}

export async function receiverSettings(w: World): Promise<ReceiverFacts[]> {
  w.net.at(TOKEN_URL, reply(200, { access_token: "before", token_type: "Bearer", expires_in: 3_600 }));
  w.net.name("fallback.example.com", () => ({ a: ["93.184.216.34", "93.184.216.35"], aaaa: [] }));
  const made = [];
  for (const [name, form] of Object.entries(forms(w.now()))) {
    const tenant = await w.done(w.tenant()), url = `https://${name}.example.com/in`;
    const { id } = await w.done(w.endpoint(tenant, url, form.settings));
    w.net.at(url, form.answer ?? 500);
    await w.done(w.append(tenant, (form.events ?? [{ n: 1 }]).map((data) => ({ data }))));
    made.push({ ...form.expected, name, id, url, tenant: tenant.id });
  }
  await w.advance(SECOND_MS);
  return await Promise.all(made.map(async (endpoint) => {
    const rows = await attempts(w, endpoint.id), sent = w.net.to(endpoint.url);
    const owed = rows.filter(({ status }) => status === "failed")
      .map(({ event_id }) => [event_id, sent.find(({ id }) => id === event_id)!.body]);
    return { ...endpoint, attempts: rows.map(attemptFacts), owed: Object.fromEntries(owed) };
  }));
}
