/**
 * Events that a relay of this process brings from an application's database. They are taken as
 * `POST /v1/events/batch` takes them from a key that reaches all: with the limits of their tenants, and without a
 * socket.
 */
import { type Refusal, refusalThere } from "../../actors/outbox/relay/relay.ts";
import { refusal } from "../../actors/outbox/many_events.ts";
import { ApiError } from "../../lib/errors.ts";
import type { Id } from "../../lib/ids.ts";
import { readJson } from "../../lib/json.ts";
import { readLargeJson } from "../../lib/json/large.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { Admission } from "../server/limits/admission.ts";
import type { RateLimiter } from "../server/limits/rate_limit.ts";
import type { Services } from "../server/services.ts";
import { send, sendingRoutes } from "./send_events.ts";

/** What the relay may do. It is in no store. */
const KEY: KeyRow = {
  id: "outbox" as Id<"key">,
  hash: "",
  name: "outbox",
  level: "platform",
  partner_id: null,
  tenant_id: null,
  identity_id: null,
  permissions: ["events:write", "tenants:manage"],
  expires_at: null,
  revoked_at: null,
  created_at: 0,
};
const ROW = sendingRoutes.find(({ path }) => path === "/v1/events/batch")!;

/** @returns `RelayDeps.send` */
export function makeRelayedEvents(services: Services, limiter: RateLimiter) {
  // Nobody waits for an answer, so each piece of work has a budget of its own.
  const budget: Budget = { run: (...work) => services.budgetOf(KEY.id).run(...work) };

  return async (texts: readonly string[]): Promise<(Refusal | null)[]> => {
    const refused = new Map<number, ApiError>();
    const events = await Promise.all(texts.map(async (text, place) => {
      try {
        return await readLargeJson(text, budget.run);
      } catch (error) {
        refused.set(place, refusal(error));
        // PostgreSQL takes more as JSON than we do. Whose it is tells which others wait for it.
        const { tenant, owner } = JSON.parse(text);
        return readJson(JSON.stringify({ tenant, owner }));
      }
    }));
    const admission = new Admission(limiter, ROW, new Request("http://localhost"), KEY, {});
    const context = { key: KEY, services, budget, admission, parts: null };
    try {
      const answers = await services.away.unless("write", () => send(events, context, true, refused));
      return answers.map((answer) => {
        return answer instanceof ApiError ? refusalThere(answer) : null;
      });
    } finally {
      admission.end();
    }
  };
}
