/** The application on the platform of the tests, with a tenant and an endpoint at a receiver. */
import { keyModeOf, mintKey } from "../../../../lib/api_key_text.ts";
import { realRandom } from "../../../../lib/runtime/ports.ts";
import type { Env } from "../../../e2e/process/support/process.ts";
import type { Receiver } from "../../../e2e/process/support/receiver.ts";
import { SECRETS } from "../../../e2e/process/support/remote_place.ts";
import { type KvConnect, startKvConnect } from "../../../support/kv_connect/server.ts";
import { Platform } from "../../../support/platform/platform.ts";
import { eventually } from "../../../support/within.ts";
import { makeReceivingTenant, type Tenant } from "./world.ts";

export interface Deployed extends AsyncDisposable {
  platform: Platform;
  store: KvConnect;
  tenant: Tenant;
}

/** Shorter than the platform's 5 s, so that less is done before the end. */
const SHORT_IDLE_MS = 300;

/**
 * The application, asleep.
 * @param settings beside the three secrets and the first key
 */
export async function deploy(receiver: Receiver, settings: Env): Promise<Deployed> {
  await using stack = new AsyncDisposableStack();
  const store = stack.use(startKvConnect());
  const { text: key } = mintKey(keyModeOf(settings.PM_ENV), realRandom);
  const env = { ...SECRETS, PM_FIRST_KEY: key, ...settings };
  const platform = stack.use(new Platform({ store, env, idleMs: SHORT_IDLE_MS }));
  const tenant = await makeReceivingTenant(platform.port, key, receiver);
  await eventually("it is ended", () => !platform.awake);
  const all = stack.move();
  return { platform, store, tenant, [Symbol.asyncDispose]: () => all.disposeAsync() };
}
