/** An endpoint whose deliveries are cancelled, and a way to restart its store with deliveries off or on. */
import type { CancelChoice } from "../../../../actors/delivery/model/cancellations.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { cancellationKeys } from "../../../../lib/store/rows/cancellations.ts";
import { attempts } from "../../../support/rows.ts";
import type { Isolate, IsolateOptions, World } from "../../../support/world.ts";

export const URL = "https://receiver.example.com/in";

export async function sceneOf(w: World, settings: Parameters<World["endpoint"]>[2] = {}) {
  const tenant = await w.tenant(), row = await w.endpoint(tenant, URL, settings), { id } = row;
  const current = (): Isolate => w.isolates.at(-1)!;
  return {
    tenant,
    row,
    id,
    current,
    append: (events: Parameters<World["append"]>[1] = 1) =>
      w.done(w.append(tenant, events, "owner", current())),
    cancel: (choice: CancelChoice = {}) => w.done(current().system.deliveries.cancel(id, choice)),
    preview: (choice: CancelChoice = {}) => w.done(current().system.deliveries.previewCancel(id, choice)),
    /** The ids of the requests so far. */
    sent: (): string[] => w.net.to(URL).map((request) => request.id),
    /** How each attempt of an event ended. */
    outcomes: async (event: { id: string }) =>
      (await attempts(w, id)).filter(({ event_id }) => event_id === event.id)
        .map(({ error, http_status }) => http_status ?? error),
    stored: async (): Promise<number> =>
      (await Array.fromAsync(w.store.list({ prefix: cancellationKeys.all() }))).length,
    /** Kills the instance, and starts another one after its claims have run out. */
    async restart(options: IsolateOptions = {}, afterMs: number = 2 * MINUTE_MS): Promise<void> {
      current().crash();
      await w.jump(afterMs);
      await w.isolate(options);
    },
    /** Lets two minutes pass, and runs the chores. */
    async sweep(): Promise<void> {
      await w.advance(2 * MINUTE_MS);
      await w.done(current().system.sweep());
      await w.advance(2_000);
    },
  };
}
