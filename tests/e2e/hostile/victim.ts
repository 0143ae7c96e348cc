/**
 * The service under attack, as a program: the real server with its settings from the environment, and one of everything in it. Prints one
 * line of JSON (`Victim`). It resolves no name. `GET /more-endpoints?TENANT` lets a tenant make as many endpoints as if it had none.
 */
import type { TenantId } from "../../../lib/ids.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import { stopOnSignal } from "../../../lib/runtime/process_end.ts";
import { startServer } from "../../../main.ts";
import { parseConfig } from "../../../runtimes/deno/config.ts";
import { readEnv } from "../../../runtimes/deno/environment.ts";
import { denoProcess } from "../../../runtimes/deno/process.ts";
import { type Api, callsOf } from "../../routes/api/support.ts";
import { type Things, things } from "../../routes/api/things.ts";
import { Visitor } from "../../routes/console/support.ts";
import { allRoutes, dialectRoutes } from "../../../routes/all.ts";
import { endWithParent } from "./end_with_parent.ts";
import { STILL_SETTINGS, stillHost } from "./still_host.ts";
import { noNames } from "../../support/no_names.ts";

export interface Victim extends Things {
  port: number;
  /** A browser that has signed in as the tenant. */
  cookie: string;
  csrf: string;
  /** A tenant that has nothing to do with the attacker. */
  neighbour: { tenant: string; key: string };
}

/** @param report what `GET /stall` answers */
export async function runVictim(report: () => unknown = () => null): Promise<void> {
  endWithParent();
  const config = parseConfig(readEnv()), isStill = Deno.env.has("HOSTILE_STILL_CLOCK");
  const pipeline = { ...config.pipeline, ...isStill && STILL_SETTINGS };
  const server = await startServer({ ...config, pipeline }, {
    before(request): Response | Promise<Response> | null {
      const { pathname, search } = new URL(request.url);
      if (pathname === "/stall") return Response.json(report());
      if (pathname !== "/more-endpoints") return null;
      return set(endpointKeys.endpointCount({ level: "tenant", tenant: search.slice(1) as TenantId }), 0)
        .then(() => new Response());
    },
    host: { resolver: noNames, ...isStill && stillHost() },
    write: (line) => console.error(line),
  });
  stopOnSignal(server, denoProcess);
  const { services, system: { kv } } = server;
  const fetch = (request: Request) => server.fetch(request);
  const calls = callsOf({ services, fetch, kv: kv as unknown as Deno.Kv });
  const set = (key: Deno.KvKey, value: unknown) => kv.atomic().set<unknown>(key, value).commit();
  const api = {
    services,
    fetch,
    kv: { set, get: kv.get },
    rows: allRoutes(services.config, await dialectRoutes(services.config)),
    now: Date.now() + HOUR_MS,
    ...calls,
  };
  const all = await things(api as unknown as Api);
  const visitor = new Visitor(api as unknown as Api);
  await visitor.signIn(all.keys["own tenant"]!);
  const tenant = await calls.tenant(all.keys.platform!, "neighbour");
  const { secret: key } = await calls.key({ level: "tenant", tenant_id: tenant });
  const victim: Victim = {
    ...all,
    port: server.port,
    cookie: [...visitor.cookies].map(([name, value]) => `${name}=${value}`).join("; "),
    csrf: visitor.csrf,
    neighbour: { tenant, key },
  };
  console.log(JSON.stringify(victim));
}

if (import.meta.main) await runVictim();
