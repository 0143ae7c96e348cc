/** Attempts that are stored and counted as the recorder does it, and the bars of a rendered chart. */
import { testRunner } from "../../../support/background.ts";
import { attemptRow } from "../../../../actors/delivery/attempts/attempt_row.ts";
import { attemptWrite } from "../../../../actors/delivery/attempts/attempt_store.ts";
import type { Recorded } from "../../../../actors/delivery/model/delivery.ts";
import { Stats } from "../../../../actors/delivery/stats/stats.ts";
import { idAt } from "../../../../lib/ids.ts";
import type { Services } from "../../../../routes/server/services.ts";

export interface Made {
  endpoint: { id: string; tenant_id: string | null };
  partner?: string;
  at: number;
  kind?: "succeeded" | "failed" | "dead";
  latencyMs?: number;
}

/** One instance's life. Each attempt is recorded 2 s after it began. */
export async function record(services: Services, attempts: readonly Made[]): Promise<void> {
  let now = 0;
  const { committer, timers, ids } = services;
  const stats = new Stats({
    committer,
    background: testRunner(timers),
    now: () => now,
    instance: ids.ulid(),
  });
  await Promise.all(attempts.map(({ endpoint, partner = null, at, kind = "succeeded", latencyMs = 100 }) => {
    const event = ids.ulid(), item = { event, id: `evt_${event}`, type: "order.paid", attempt: 1, first: 1 };
    const delivery = {
      target: { row: { url: "https://hooks.example.com/in", ...endpoint }, partner },
      item,
      event: { at: at - latencyMs, tenant: endpoint.tenant_id },
    };
    const [error, httpStatus] = kind === "dead"
      ? ["cancelled", null]
      : ["status_5xx", kind === "failed" ? 502 : 204];
    const result = { kind, delivery, at, durationMs: 0, httpStatus, error } as unknown as Recorded;
    now = at + 2_000;
    stats.recorded(result, false);
    const row = attemptRow(result, idAt(ids, "delivery", at), null);
    return committer.commit({ checks: [], writes: [attemptWrite(result.delivery.target.row.id, row)] });
  }));
  await stats.stop();
}

export function barsOf(html: string, chart: string): { text: string; href: string | undefined }[] {
  const svg = html.slice(html.indexOf(`id="${chart}-chart"`)).split("</div>")[0]!;
  return Array.from(
    svg.matchAll(/<[ag] class="column"(?: href="([^"]*)")?[^>]*><title>([^<]*)/g),
    ([, href, text]) => ({ text: text!, href: href?.replaceAll("&amp;", "&") }),
  );
}
