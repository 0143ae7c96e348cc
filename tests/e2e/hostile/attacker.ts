/** What the attacker has: a tenant's key, like any customer, and a receiver that behaves as it likes. */
import { expecting, makeApi } from "../process/support/api.ts";
import { eventually } from "../../support/within.ts";
import type { World } from "./world.ts";

/** A receiver on a bare socket. */
export interface HostileReceiver extends Disposable {
  /** `host:port` */
  target: string;
  /** Called when a request begins to arrive. The connection is closed when it resolves. */
  behave(connection: Deno.TcpConn): Promise<void>;
}

export function hostileReceiver(): HostileReceiver {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const open = new Set<Deno.TcpConn>();
  const receiver: HostileReceiver = {
    target: `127.0.0.1:${listener.addr.port}`,
    behave: () => Promise.resolve(),
    [Symbol.dispose]() {
      listener.close();
      for (const connection of open) connection.close();
    },
  };
  const serve = async (connection: Deno.TcpConn) => {
    open.add(connection);
    try {
      await connection.read(new Uint8Array(65_536));
      await receiver.behave(connection);
    } catch {
      // the service has closed the connection
    } finally {
      if (open.delete(connection)) connection.close();
    }
  };
  (async () => {
    for await (const connection of listener) void serve(connection);
  })().catch(() => {}); // the listener is closed
  return receiver;
}

export async function writeAll(connection: Deno.TcpConn, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length;) at += await connection.write(bytes.subarray(at));
}

/** Another customer from now on, with nothing done yet: limits of a tenant do not end an attack before it began. */
export async function becomeNew(world: World): Promise<void> {
  const call = makeApi(world.victim.port, world.victim.keys.platform!);
  const slug = `attacker-${world.made.size}`;
  const { id } = await expecting(201, call("POST", "/v1/tenants", { slug, name: slug }));
  world.made.add(slug);
  const permissions = ["events:read", "events:write", "webhooks:read", "webhooks:manage", "tenants:manage"];
  const key = { name: slug, level: "tenant", tenant_id: id, permissions };
  world.attacker = { tenant: id, key: (await expecting(201, call("POST", "/v1/keys", key))).secret };
}

/** An endpoint of the attacker's at its receiver, for one event type. Made once. */
export async function endpointFor(
  world: World,
  type: string,
  path = "/hostile",
  filter?: unknown,
): Promise<void> {
  const name = `${world.attacker.tenant} ${type} ${path}`;
  if (world.made.has(name)) return;
  world.made.add(name);
  await ask(world, "PUT", ownPath(world, `/event-types/${type}`), '{"schema":true,"example":1}');
  const url = `http://${world.receiver.target}${path}`;
  const status = await ask(
    world,
    "POST",
    ownPath(world, "/webhooks"),
    JSON.stringify({ url, events: [type], filter }),
  );
  if (status !== 201) throw new Error(`the attack did not begin: its endpoint was answered ${status}`);
}

/** The same. @returns its path in the API */
export async function pathOfEndpoint(world: World, type: string): Promise<string> {
  await endpointFor(world, type);
  const call = makeApi(world.victim.port, world.attacker.key);
  const { id } = await eventually("the endpoint is made", async () => {
    const { data } = await expecting(200, call("GET", ownPath(world, "/webhooks")));
    return data.find(({ events }: { events: string[] }) => events[0] === type);
  });
  return `/v1/webhooks/${id}`;
}

/** An endpoint of the attacker's for `hostile.code`, with this code. @returns the path of its transformation */
export async function endpointWithCode(world: World, code: string): Promise<string> {
  const path = `${await pathOfEndpoint(world, "hostile.code")}/transformation`;
  await ask(world, "PUT", path, JSON.stringify({ code }));
  return path;
}

/** Appends so many events of that type. */
export async function appendTo(
  world: World,
  type: string,
  count: number,
  data: unknown = 1,
): Promise<number> {
  const events = Array(count).fill({ type, data });
  return await ask(world, "POST", ownPath(world, "/owners/o/events/batch"), JSON.stringify({ events }));
}

/** Sends a request as the attacker, who has a tenant's key. The answer's body is read and dropped. */
export async function ask(
  world: World,
  method: string,
  path: string,
  body?: string | Uint8Array<ArrayBuffer> | null,
  headers: Record<string, string> = {},
) {
  const response = await fetch(world.origin + path, {
    method,
    headers: {
      authorization: `Bearer ${world.attacker.key}`,
      "content-type": "application/json",
      ...headers,
    },
    body: body ?? null,
    redirect: "manual",
  });
  await response.body?.cancel();
  world.answers.set(response.status, (world.answers.get(response.status) ?? 0) + 1);
  return response.status;
}

export const ownPath = ({ attacker }: World, rest: string): string => `/v1/tenants/${attacker.tenant}${rest}`;
