/** The three endpoints that get every event, and the receiver behind them. */
import { expecting, makeApi, TYPE } from "../process/support/api.ts";
import { FIRST_KEY } from "../process/support/process.ts";
import { type Receiver, startReceiver } from "../process/support/receiver.ts";
import { pause } from "../../support/within.ts";
import type { Instance } from "./cluster/instance.ts";
import { type Endpoint, ENDPOINTS, type Ledger } from "./ledger.ts";

const FAILURE_RATE: Record<Endpoint, number> = { healthy: 0, failing: 0.25, ordered: 0.1 };
/** Responses of different speed make a job record its results in parts, and keep requests in flight at each fault. */
const MAX_RESPONSE_MS: Record<Endpoint, number> = { healthy: 0, failing: 100, ordered: 20 };
/** A few responses of the healthy endpoint take long enough to span a failover. */
const SLOW_RATE = 0.05, MAX_SLOW_RESPONSE_MS = 8_000;
/** So many retries that no delivery runs out of them by chance. */
const RETRY_SCHEDULE_SECONDS: number[] = Array(30).fill(1);

/** A request whose signature does not verify is refused, and does not count as an arrival. */
export function startEndpoints(ledger: Ledger, random: () => number): Receiver {
  return startReceiver(async ({ path, id, body, error }) => {
    if (error !== null) return 401;
    const endpoint = path.slice(1) as Endpoint, succeeded = random() >= FAILURE_RATE[endpoint];
    ledger.receive(JSON.parse(body).data.n, endpoint, { id, succeeded, at: Date.now() });
    const isSlow = endpoint === "healthy" && random() < SLOW_RATE;
    await pause(random() * (isSlow ? MAX_SLOW_RESPONSE_MS : MAX_RESPONSE_MS[endpoint]));
    return succeeded ? 204 : 500;
  });
}

export async function registerEndpoints(instance: Instance, receiver: Receiver): Promise<void> {
  const call = makeApi(instance.env.PM_PORT!, FIRST_KEY);
  const type = { description: "An order was paid.", schema: { type: "object" }, example: {} };
  await expecting(201, call("PUT", `/v1/event-types/${TYPE}`, type));
  for (const name of ENDPOINTS) {
    const endpoint = {
      url: receiver.url(`/${name}`),
      events: [TYPE],
      retry_schedule: RETRY_SCHEDULE_SECONDS,
      ...name === "ordered" && { ordering: "owner" },
    };
    receiver.secrets.set(`/${name}`, (await expecting(201, call("POST", "/v1/webhooks", endpoint))).secret);
  }
}
