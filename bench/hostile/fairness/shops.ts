/** A tenant with 1,000 endpoints that have filters. Each of its events passes one of them. */
import { MAX_ENDPOINTS_PER_SCOPE_OWNER } from "../../../lib/limits.ts";
import { appendTo, becomeNew, ownPath, writeAll } from "../../../tests/e2e/hostile/attacker.ts";
import type { World } from "../../../tests/e2e/hostile/world.ts";
import { expecting, makeApi } from "../../../tests/e2e/process/support/api.ts";
import { atRate } from "../../payload.ts";

const ENDPOINTS = 1_000, TYPE = "hostile.shop";
const NO_CONTENT = new TextEncoder().encode("HTTP/1.1 204 No Content\r\n\r\n");

export interface Shops {
  sent: number;
  /** Since the last `send` began, the world's receiver accepts every request and counts it here. */
  received: number;
  /** Sends events at a fixed rate, however slow the responses are. */
  send(perSecond: number, seconds: number): Promise<void>;
}

/** Lets the world's receiver respond with 204. `onRead` is called once for each small request. */
export function acceptDeliveries(world: World, onRead: () => void = () => {}): void {
  world.receiver.behave = async (connection) => {
    const buffer = new Uint8Array(65_536);
    do {
      onRead();
      await writeAll(connection, NO_CONTENT);
    } while (await connection.read(buffer) !== null);
  };
}

/** @param resetCount lets the world's current tenant create endpoints as if it had none: no setting allows 1,000 */
export async function createShops(world: World, resetCount: () => Promise<unknown>): Promise<Shops> {
  await becomeNew(world);
  const call = makeApi(world.victim.port, world.attacker.key);
  await expecting(201, call("PUT", ownPath(world, `/event-types/${TYPE}`), { schema: true, example: 1 }));
  for (let shop = 0; shop < ENDPOINTS; shop++) {
    if (shop % MAX_ENDPOINTS_PER_SCOPE_OWNER === 0) await resetCount();
    const filter = { amount: { $gte: 100 }, country: { $in: ["de", "fr"] }, shop };
    const url = `http://${world.receiver.target}/${shop}`;
    await expecting(201, call("POST", ownPath(world, "/webhooks"), { url, events: [TYPE], filter }));
  }
  const own = { ...world };
  const shops: Shops = {
    sent: 0,
    received: 0,
    async send(perSecond, seconds) {
      acceptDeliveries(world, () => shops.received++);
      await atRate(
        seconds * perSecond,
        perSecond,
        () => appendTo(own, TYPE, 1, { amount: 100, country: "fr", shop: shops.sent++ % ENDPOINTS }),
      );
    },
  };
  return shops;
}
