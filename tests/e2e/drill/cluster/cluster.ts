/**
 * The servers of a drill. Each arrow is a `Link`.
 *
 *   instances a, b ───────────────▶ primary ─▶ standby
 *   instance c ─────▶ PgBouncer ──▶ primary
 *   instances a, b, c ────────────▶ the application's server, with the outbox
 */
import outboxSql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { FIRST_KEY } from "../../process/support/process.ts";
import { SECRETS } from "../../process/support/remote_place.ts";
import { freePort } from "../../../support/free_port.ts";
import { PgBouncer } from "../../../support/pgbouncer.ts";
import { PgServer } from "../../../support/postgres.ts";
import { psql } from "../../../support/psql.ts";
import type { Runtime } from "../../../support/runtime.ts";
import { Instance } from "./instance.ts";
import { Link } from "./link.ts";
import { ReplicatedStore } from "./replicated_store.ts";

export interface Cluster extends AsyncDisposable {
  store: ReplicatedStore;
  application: PgServer;
  instances: Instance[];
}

/** Starts the databases. The caller starts the instances. @param receiver `host:port` */
export async function createCluster(runtime: Runtime, receiver: string): Promise<Cluster> {
  await using stack = new AsyncDisposableStack();
  const store = stack.use(await ReplicatedStore.start());
  const application = stack.use(await PgServer.start());
  await psql(application.url(), outboxSql);
  const upstream = await store.link();
  const pooler = stack.use(
    await PgBouncer.start({ port: upstream.port, url: () => upstream.through(store.primary.url()) }),
  );
  const storeLinks = {
    a: await store.link(),
    b: await store.link(),
    c: stack.use(await Link.to(Number(new URL(pooler.url).port))),
  };
  const instances: Instance[] = [];
  for (const [name, storeLink] of Object.entries(storeLinks)) {
    const links = { store: storeLink, outbox: stack.use(await Link.to(application.port)) };
    const env = {
      ...SECRETS,
      PM_FIRST_KEY: FIRST_KEY,
      PM_PORT: String(freePort()),
      PM_STORE: links.store.through(store.primary.url()),
      PM_OUTBOX: links.outbox.through(application.url()),
      PM_ALLOWED_TARGETS: receiver,
      PM_METRICS: "open",
    };
    instances.push(stack.use(new Instance(name, runtime, env, links)));
  }
  const resources = stack.move();
  return { store, application, instances, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}
