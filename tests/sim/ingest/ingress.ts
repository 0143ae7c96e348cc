/** The ways into one isolate, wired as `service/` does: the HTTP app and a relay, which share one rate limiter. */
import type { RateLimiter } from "../../../actors/ingest/rate_limiter.ts";
import { checkReceipt } from "../../../actors/ingest/receipts.ts";
import { makeRelayedEvents } from "../../../actors/ingest/relayed_events.ts";
import { Relay } from "../../../actors/outbox/relay/relay.ts";
import { hashKey, mintKey } from "../../../lib/api_key_text.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { BODY_DEADLINE_MS } from "../../../lib/listen/limits.ts";
import { isText } from "../../../lib/listen/plain_messages.ts";
import { UNBOUNDED } from "../../../lib/runtime/budget.ts";
import { makeLog } from "../../../lib/runtime/log.ts";
import { makeMetrics } from "../../../lib/runtime/metrics.ts";
import { makeSideWork } from "../../../lib/runtime/workers/side_work.ts";
import { ratesOf } from "../../../lib/settings/rates.ts";
import { Away, type AwayDeps } from "../../../lib/store/faults/away.ts";
import type { Key } from "../../../lib/store/key.ts";
import { controlKeys, type KeyRow, permission } from "../../../lib/store/rows/control.ts";
import { ownerRoutes } from "../../../routes/api/owners.ts";
import { sendingRoutes } from "../../../routes/api/events/send_events.ts";
import { type App, createApp, limiterOf } from "../../../routes/app.ts";
import { type RouteConfig, type Services, servicesOf } from "../../../routes/server/services.ts";
import { messageRoutes } from "../../../routes/svix/messages/create.ts";
import { fileAssets } from "../../../runtimes/shared/assets/files.ts";
import type { Isolate } from "../isolate.ts";
import { Rng } from "../rng.ts";

const ROUTES = [...sendingRoutes, ...ownerRoutes, ...messageRoutes];
const API_KEY = mintKey("test", new Rng(1));
const CONFIG: RouteConfig = {
  hashKey: new Uint8Array(32).fill(7),
  keyPepper: new Uint8Array(32).fill(8),
  keyMode: "test",
  firstKey: null,
  metricsOpen: false,
  bodyDeadlineMs: BODY_DEADLINE_MS,
  rates: ratesOf({}),
  version: "0.0.0",
  consoleUrl: null,
  transport: "socket",
};
/** The row of the platform key that all clients use. */
export const API_KEY_ROW: { key: Key<KeyRow>; value: KeyRow } = {
  key: controlKeys.apiKey(API_KEY.lookup),
  value: {
    id: `key_${"0".repeat(26)}` as KeyRow["id"],
    hash: hashKey(API_KEY.text, CONFIG.keyPepper),
    permissions: [...permission.options],
    ...{ name: "clients", level: "platform", partner_id: null, tenant_id: null, identity_id: null },
    ...{ expires_at: null, revoked_at: null, created_at: 0 },
  },
};
/** For a port that ingestion never calls. */
const UNUSED = null as never;

export interface Post {
  path: string;
  body: unknown;
  idempotencyKey: string | null;
}

export interface Reply {
  status: number;
  text: string;
}

export class Ingress {
  readonly limiter: RateLimiter;
  readonly away: Away;
  readonly relay: Relay;
  readonly #services: Services;
  #app: App | null = null;

  constructor(readonly isolate: Isolate, readonly silence: AwayDeps["silence"]) {
    const { world, system, timers } = isolate, clock = (): number => world.clock.mono;
    const log = makeLog("off", system.now, () => {});
    this.away = new Away({ silence, timers, clock, log });
    const services = this.#services = servicesOf(system, {
      assets: fileAssets,
      config: CONFIG,
      log,
      metrics: makeMetrics(),
      timers,
      away: this.away,
      budgetOf: () => UNBOUNDED, // a real budget goes by CPU time, which no seed decides
      sideWork: makeSideWork(null),
      ready: UNUSED,
      doctor: UNUSED,
    });
    this.limiter = limiterOf(services);
    this.relay = new Relay({
      url: "postgres://app.example.com/app",
      service: services.outboxes.service,
      ports: { timers, clock, now: system.now, sockets: UNUSED },
      open: (notified) => world.outbox.open(isolate, notified),
      send: makeRelayedEvents(services, this.limiter),
      check: (receipt, tenants, withdrawnAfter) =>
        this.away.unless("read", () => checkReceipt(services.kv, receipt, tenants, { withdrawnAfter })),
      tell: (state) => services.outboxes.tell(state),
      failed(what, error): void {
        world.trace(`${isolate.name} ${what}: ${error}`);
        world.tally.count(what);
      },
      works(): void {},
      requeued: (count) => world.tally.count("outbox_requeued", count),
    });
  }

  /** Whether a call that was sent into an outage is still waited for. */
  get waitsForStore(): boolean {
    return (["read", "write"] as const).some((kind) => (this.silence?.(kind).ms ?? 0) > SECOND_MS);
  }

  /** Never settles if the isolate dies first. */
  async post({ path, body, idempotencyKey }: Post): Promise<Reply> {
    const bytes = new TextEncoder().encode(JSON.stringify(body));
    const headers = new Headers({
      "authorization": `Bearer ${API_KEY.text}`,
      "content-type": "application/json",
      "content-length": `${bytes.length}`,
      ...idempotencyKey !== null && { "idempotency-key": idempotencyKey },
    });
    this.#app ??= createApp(ROUTES, this.#services, this.limiter);
    const request = { method: "POST", url: `https://api.example.com${path}`, headers, body: bytes };
    const response = await this.#app.answerPlain(request, { address: "192.0.2.1", secure: true })!;
    return { status: response.status, text: isText(response) ? response.text : await response.text() };
  }

  async stop(): Promise<void> {
    await this.relay.stop();
    this.away.stop();
  }
}
