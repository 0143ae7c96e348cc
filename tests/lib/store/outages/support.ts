/** A real service, and what its operator sees of it. */
import { type Answer, type Call, makeApi } from "../../../e2e/process/support/api.ts";
import { type Env, FIRST_KEY, type Process, startService } from "../../../e2e/process/support/process.ts";
import { SECRETS } from "../../../e2e/process/support/remote_place.ts";
import { freePort } from "../../../support/free_port.ts";
import { eventually } from "../../../support/within.ts";

export interface Watched extends AsyncDisposable {
  service: Process;
  port: string;
  call: Call;
  send(data?: unknown): Promise<Answer>;
  /** Waits until `/ready` has this status and these words. */
  readiness(status: number, says: RegExp): Promise<unknown>;
  /** Waits until `store_unavailable` is 1 for just this cause, or with "" for none. */
  cause(expected: string): Promise<unknown>;
}

export async function startWatched(env: Env): Promise<Watched> {
  const port = String(freePort()), call = makeApi(port, FIRST_KEY);
  const service = await startService({
    ...SECRETS,
    PM_PORT: port,
    PM_LOG: "info",
    PM_UNKNOWN_TYPES: "register",
    ...env,
  });
  return {
    service,
    port,
    call,
    send: (data = {}) =>
      call("POST", "/v1/events", { tenant: "shop", owner: "order-1", type: "order.paid", data }),
    readiness: (expected, says) =>
      eventually(`/ready says ${says}`, async () => {
        const { status, text } = await call("GET", "/ready");
        return status === expected && says.test(text);
      }),
    cause: (expected) =>
      eventually(`the cause is "${expected}"`, async () => {
        const { status, text } = await call("GET", "/metrics");
        return status === 200 &&
          String(text.match(/(?<=^store_unavailable{cause=")\w+(?="} 1$)/gm) ?? "") === expected;
      }),
    [Symbol.asyncDispose]: () => service[Symbol.asyncDispose](),
  };
}

export const cutConnections = (role: string): string =>
  `select pg_terminate_backend(pid) from pg_stat_activity where usename = '${role}';`;
