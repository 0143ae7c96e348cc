/** A world with an endpoint of one destination kind, whose service is played by that kind's file in `kinds/`. */
import assert from "node:assert/strict";
import type { DialResponse, DialResult } from "../../../lib/runtime/ports.ts";
import type { Json } from "../../routes/api/support.ts";
import type { Received, Script } from "../../support/network.ts";
import type { World } from "../../support/world.ts";
import { scene } from "../../actors/delivery/transform/support.ts";
import { IS_QUICK } from "../../support/sizes.ts";

/** What the conformance suite needs to know of a kind. */
export interface Fixture {
  /** The fields that create an endpoint of the kind. */
  given: Json;
  /** What no reader of the API, and no row, may hold. */
  secrets: string[];
  /** The service's response to a request that it takes. */
  accepted: DialResult;
  /** The message that a consumer gets from a request. */
  messageOf(request: Received): { body: string; attributes: Record<string, string> | null };
  /** With a `destination`: changes of its fields, each with the endpoint's `url` or the error. */
  places?: [change: Json, expected: string | RegExp][];
  /** Settings, and a transformation's result that no message can carry beside them. */
  unfit?: [settings: Json, result: string, error: RegExp][];
  refusedSettings?: Json[];
  refusals?: [response: DialResponse, cause: string][];
}

/** Whether a kind runs the tests of what all kinds share. At the quick size, one kind of each family does. */
export const isSampled = (kind: string): boolean => !IS_QUICK || ["webhook", "slack", "sqs"].includes(kind);

export const fixtureOf = async (kind: string): Promise<Fixture> =>
  (await import(`./kinds/${kind}.ts`)).default;

type Scene = Parameters<Parameters<typeof scene>[0]>[0];

async function siteOf({ w, api, key, call }: Scene, fixture: Fixture, settings: Json) {
  const tenant = await w.tenant(), list = `/v1/tenants/${tenant.id}/webhooks`;
  const made = await call("POST", list, {
    events: ["*"],
    max_per_second: 1_000,
    ...fixture.given,
    ...settings,
  });
  const path = `/v1/webhooks/${made.id}`, { host } = new URL(made.url);
  const respond = (script: Script) => w.net.atHost(host, script);
  respond(() => fixture.accepted);
  const requests = () => w.net.received.filter(({ url }) => new URL(url).host === host);
  return {
    ...{ w, api, key, call, tenant, list, made, path, host, fixture, respond, requests },
    messages: () => requests().map(fixture.messageOf),
    /** Appends events, and gives their first attempts time to be recorded. */
    async send(events: Parameters<typeof w.append>[1] = 1, owner?: string) {
      const appended = await w.done(w.append(tenant, events, owner));
      await w.advance(500);
      return appended;
    },
    /** The oldest first. */
    attempts: async (): Promise<Json[]> => (await call("GET", `${path}/deliveries`)).data.toReversed(),
    /** The paths and messages of a refusal. */
    async refusal(method: string, to: string, body: Json): Promise<string> {
      const response = await api.call(method, to, { key, body });
      assert.equal(response.status, 400, response.text);
      return response.body.error.details.errors.map(({ path, message }: Json) => `${path} ${message}`).join(
        "\n",
      );
    },
  };
}

export type Site = Awaited<ReturnType<typeof siteOf>>;

/** Web Crypto signs on another thread, where `settle()` does not see it. So its calls count as work while a test runs. */
function watchWebCrypto(w: World): Disposable {
  const subtle = crypto.subtle as Json, names = ["digest", "importKey", "sign"];
  for (const name of names) {
    const call = subtle[name].bind(subtle);
    subtle[name] = (...args: unknown[]) => (w.offThread++, call(...args).finally(() => w.offThread--));
  }
  return { [Symbol.dispose]: () => names.forEach((name) => delete subtle[name]) };
}

export const withEndpoint = (fixture: Fixture, settings: Json, test: (site: Site) => Promise<void>) =>
  scene(async (one) => {
    using _ = watchWebCrypto(one.w);
    await test(await siteOf(one, fixture, settings));
  });
