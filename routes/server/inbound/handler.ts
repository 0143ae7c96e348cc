/**
 * Serves `/in/{token}`. It is not a row of the route table, because it has no API key, no schema and no client method.
 * This file holds a request's resources, and reports its result. The log names the pattern, never the token.
 */
import { SOURCE_PATH } from "../../../actors/accounts/sources/token.ts";
import { principalOfSource } from "../../../actors/ingest/accept_webhook.ts";
import { Admission } from "../../../actors/ingest/admission.ts";
import type { RateLimiter } from "../../../actors/ingest/rate_limiter.ts";
import {
  describeDuplicate,
  describeRejection,
  type Description,
} from "../../../actors/ingest/rejections/describe.ts";
import { networkOf } from "../../../lib/listen/client.ts";
import type { AnyResponse } from "../../../lib/listen/plain_messages.ts";
import { BodyMemory, type BodyRoom } from "../../../lib/runtime/fair/body_memory.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { asApiError, unavailable } from "../errors.ts";
import type { Services } from "../services.ts";
import { refuse, type Routed } from "../stages/answer.ts";
import { note } from "../stages/request_log.ts";
import { type Inbound, receive } from "./receive.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { makeLru } from "../../../lib/lru.ts";
import type { SourceId } from "../../../lib/ids.ts";
import { MAX_ENTRIES } from "../../../lib/runtime/cache.ts";

export const INBOUND_PATH = `${SOURCE_PATH}{token}`;
/** The mean delay of a refusal in a flood. Jitter keeps the flood's connections from returning all at once. */
const FLOOD_PAUSE_MS = SECOND_MS;
/** Zendesk drops a request that is told to wait for a minute or longer. */
const MAX_RETRY_AFTER_S = 50;

export function inboundHandler(
  services: Services,
  limiter: RateLimiter,
): (routed: Routed) => Promise<AnyResponse> {
  // Unverified bodies are bounded on every machine. A leaked URL takes no memory of the API or of another source.
  const memories = makeLru<SourceId, BodyMemory>(MAX_ENTRIES), workMemory = new BodyMemory(services);
  return async (routed) => {
    const { request, params, requestId: request_id } = routed, known: Inbound["known"] = {};
    const token = params.token!, caller = `in ${networkOf(routed.client?.address ?? "")}`;
    let admission: Admission | undefined, hasEnded = false;
    const rooms: BodyRoom[] = [];
    const roomIn = (memory: BodyMemory, sender: string): BodyRoom => {
      if (hasEnded) throw unavailable(); // nobody would release it (V1)
      rooms.push(memory.roomOf(sender));
      return rooms.at(-1)!;
    };
    const roomAt: Inbound["roomAt"] = (source) => {
      const memory = memories.get(source) ?? new BodyMemory(services);
      memories.set(source, memory);
      return roomIn(memory, caller);
    };
    const workRoomOf: Inbound["workRoomOf"] = (tenant) => roomIn(workMemory, tenant);
    const admit: Inbound["admit"] = (principal, bytes) => {
      if (hasEnded) throw unavailable();
      return admission = new Admission(limiter, principal, { events: 1, bytes: () => bytes });
    };
    const record = (description: Description): void => {
      const { source } = known;
      if (source === undefined) return;
      const arrival = {
        principal: principalOfSource(source),
        route: INBOUND_PATH,
        request_id,
        isRelayed: false,
      };
      services.rejections.record(arrival, { ...description, owner: source.name });
    };
    // A flood of unverified requests is slowed down, but never blocked: the provider may be behind the same proxy.
    const slowFlood = async (): Promise<void> => {
      if (limiter.spent("failed_auth", caller)) {
        await pause(FLOOD_PAUSE_MS * (0.5 + services.random.unit()), services.timers);
      } else limiter.take("failed_auth", caller);
    };
    try {
      const inbound = { request, token, caller, roomAt, workRoomOf, admit, known };
      const response = await services.away.unless("write", () => receive(inbound, services)).finally(() => {
        hasEnded = true;
        admission?.end();
        for (const room of rooms) room.release();
      });
      if (known.appended?.duplicate) record(describeDuplicate(known, known.appended.isResent));
      if (known.isUnsigned) await slowFlood();
      else services.sourceActivity.accepted({ ...known, token, source: known.source! });
      note(routed, request.method, INBOUND_PATH, 200, "ok", services, known.source ?? null);
      return response;
    } catch (thrown) {
      const description = describeRejection(known, asApiError(thrown));
      record(description);
      if (!known.isUnsigned) services.sourceActivity.refused({ ...known, token }, description);
      await slowFlood();
      const response = refuse(routed, thrown, INBOUND_PATH, services, {}, known.source);
      if (Number(response.headers.get("retry-after")) > MAX_RETRY_AFTER_S) {
        response.headers.set("retry-after", String(MAX_RETRY_AFTER_S));
      }
      return response;
    }
  };
}
