/** One version of Svix's SDK in front of a service, and what differs between versions. */
import assert from "node:assert/strict";
import type { Json } from "../../api/support.ts";
import type { Arrival, Receiver } from "../../../e2e/process/support/receiver.ts";
import { eventually } from "../../../support/within.ts";

export interface Session {
  /** The npm module. */
  sdk: Json;
  /** A client with a platform key. */
  svix: Json;
  clientOf(token: string): Json;
  /** Starts each name of this session, since sessions share a service. */
  name: string;
  /** What this version calls an endpoint's types and a rate. */
  typesField: "filterTypes" | "eventTypes";
  rateField: "rateLimit" | "throttleRate";
  /** It answers 500 to the first request at a path that ends in `/flaky`. */
  receiver: Receiver;
}

export type Scenario = (session: Session) => Promise<void>;

export const idsOf = ({ data }: Json): string[] => data.map(({ id }: Json) => id);

/** PUT is `update` in 1.x. */
export const put = (resource: Json, ...args: unknown[]): Promise<Json> =>
  (resource.upsert ?? resource.update).apply(resource, args);

export async function rejects(call: Promise<unknown>, status: number, code: string): Promise<void> {
  await assert.rejects(call, (error: Json) => {
    assert.deepEqual([error.code, error.body?.code], [status, code], String(error));
    return true;
  });
}

/** The requests at an endpoint, once there are so many. */
export const arrivals = ({ receiver }: Session, url: string, count: number): Promise<Arrival[]> =>
  eventually(`${count} requests at ${url}`, () => {
    const found = receiver.arrivals.filter(({ path }) => receiver.url(path) === url);
    return found.length >= count && found;
  });

/** Verifies as a receiver that picks the three `svix-*` headers by name. @throws for a wrong signature */
export function verify({ sdk }: Session, secret: string, { body, headers }: Arrival): void {
  const names = ["svix-id", "svix-timestamp", "svix-signature"];
  new sdk.Webhook(secret).verify(body, Object.fromEntries(names.map((name) => [name, headers[name]])));
}

/** Every item of a list, one a page. */
export async function allOf(list: (options: Json) => Promise<Json>): Promise<Json[]> {
  const items: Json[] = [];
  let iterator: string | undefined;
  while (items.length < 100) {
    const page: Json = await list({ limit: 1, ...iterator && { iterator } });
    items.push(...page.data);
    if (page.done) return items;
    assert.ok(page.iterator && page.iterator !== iterator, "the list moves on");
    iterator = page.iterator;
  }
  assert.fail("the list does not end");
}
