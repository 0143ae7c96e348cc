/**
 * The ideal sender knows a receiver's capacity and its outages. It never exceeds the one or sends into the other, and
 * sends the oldest event first. After any other error it follows the default retry schedule.
 */
import { DEADLINE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { TimerId } from "../../../lib/runtime/ports.ts";
import { SimClock } from "../clock.ts";
import { STANDARD } from "../retry_rules.ts";
import type { Model, ModelEvent } from "./model.ts";
import { GeneratedReceiver } from "./receiver.ts";

/** @returns the receiver after `horizonMs`, with the waits of the events that were delivered by then */
export function runIdeal(model: Model, horizonMs: number): GeneratedReceiver {
  const clock = new SimClock(), receiver = new GeneratedReceiver(model, clock);
  const failures = new Map<number, number>(), lines = new Map<string, ModelEvent[]>();
  let ready: ModelEvent[] = [], timer: TimerId | null = null;

  function lineOf({ endpoint, owner, n }: ModelEvent): ModelEvent[] {
    const name = `${endpoint} ${owner ?? `event ${n}`}`;
    return lines.get(name) ?? lines.set(name, []).get(name)!;
  }

  function offer(event: ModelEvent): void {
    ready.splice(ready.findLastIndex(({ n }) => n < event.n) + 1, 0, event);
    dispatch();
  }

  function dispatch(): void {
    const { outage, now } = receiver, changeAt = (model.change ?? model.becomes)?.at ?? 0;
    let nextMs = outage ? outage.until - now : changeAt > now ? changeAt - now : Infinity;
    const full = new Set<unknown>();
    ready = ready.filter((event) => {
      const limiter = receiver.limiterOf(event);
      if (outage !== undefined || full.has(limiter)) return true;
      const waitMs = limiter.waitMs(now);
      if (waitMs === 0) return send(event), false;
      nextMs = Math.min(nextMs, waitMs);
      return full.add(limiter), true;
    });
    if (timer !== null) clock.cancel(timer);
    timer = ready.length > 0 ? clock.after(nextMs, dispatch) : null;
  }

  function send(event: ModelEvent): void {
    receiver.receive(event, DEADLINE_MS, () => {
      const failed = failures.get(event.n) ?? 0, delayS = STANDARD[failed], line = lineOf(event);
      if (!receiver.waits.has(event.n) && delayS !== undefined) {
        failures.set(event.n, failed + 1);
        return void clock.after(delayS * SECOND_MS, () => offer(event));
      }
      line.shift();
      if (line.length > 0) offer(line[0]!);
    });
  }

  for (const event of model.events) {
    clock.after(event.at, () => lineOf(event).push(event) === 1 && offer(event));
  }
  clock.runAtOnce(horizonMs);
  return receiver;
}
