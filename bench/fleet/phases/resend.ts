/** What a resend costs, as a multiple of what it cost to accept and deliver the same events in the same process. */
import { KEEP_OFF_MS } from "../../../lib/store/rows/jobs.ts";
import { expecting, makeApi } from "../../../tests/e2e/process/support/api.ts";
import { nowMs, sleep } from "../../payload.ts";
import type { Found } from "../../measures.ts";
import { metered } from "../meter.ts";
import { externalIdOf, HEALTHY } from "../receivers/hosts.ts";
import type { Phase, PhaseContext } from "./phase.ts";

/** The events of each load, for each tenant of `--tenants`. Each load has a host of its own. */
const LOADS = { warm: 3, small: 5, large: 20 };
/** The largest batch is the cheapest way to a first delivery. */
const BATCH_SIZE = 500;
const POLL_MS = 100, DEADLINE_MS = 300_000;

export const resend: Phase = {
  hosts: () => Object.keys(LOADS).map(() => ({ ...HEALTHY, responseMs: 0, sigma: 0 })),
  async run(context) {
    const found: Found = {};
    for (const [tenant, [size, each]] of Object.entries(LOADS).entries()) {
      const { first, ...resends } = await measure(context, tenant, each * context.tenants);
      for (const field of ["cpuMs", "statements"].filter((field) => size !== "warm" && field in first)) {
        found[`${size} first ${field}`] = first[field]!;
        for (const [events, cost] of Object.entries(resends)) {
          found[`${size} ${events} ${field}`] = cost[field]! / first[field]!;
        }
      }
    }
    return found;
  },
};

async function measure(
  context: PhaseContext,
  tenant: number,
  count: number,
): Promise<Record<"first" | "delivered" | "failed", Found>> {
  const { service, receivers, traffic, profile } = context, call = makeApi(service.port, service.key);
  const { data: [{ id }] } = await expecting(
    200,
    call("GET", `/v1/tenants/${externalIdOf(tenant)}/webhooks`),
  );
  const send = () => traffic.batches(count, () => tenant, Infinity, BATCH_SIZE);
  const enable = (enabled: boolean) => expecting(200, call("PATCH", `/v1/webhooks/${id}`, { enabled }));
  const resend = (status: string) => expecting(202, call("POST", `/v1/webhooks/${id}/resend`, { status }));
  const requests = async (): Promise<number> => (await receivers.counts()).hosts[tenant]!.requests;

  async function costOf(name: string, start: () => Promise<unknown>): Promise<Found> {
    const wanted = await requests() + count, deadline = nowMs() + DEADLINE_MS;
    const [, cost] = await metered(
      { ...context, profile: profile && `${profile}-${count}-${name}` },
      async () => {
        for (await start(); await requests() < wanted; await sleep(POLL_MS)) {
          if (nowMs() > deadline) {
            throw new Error(
              `Cannot trust this run: the ${name} events did not all arrive.`,
            );
          }
        }
      },
      name === "first" ? 0 : count,
    );
    return cost;
  }

  const first = await costOf("first", send);
  // The resend of an event that is a few seconds old needs more checks, and is not what people do.
  await sleep(KEEP_OFF_MS);
  const delivered = await costOf("delivered", () => resend("all"));
  await enable(false);
  await send();
  await sleep(KEEP_OFF_MS);
  await enable(true);
  return { first, delivered, failed: await costOf("failed", () => resend("failed")) };
}
