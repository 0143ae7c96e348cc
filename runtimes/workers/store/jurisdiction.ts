/**
 * Keeps a Worker to one store. Each jurisdiction has its own engine object, so a changed setting would open an empty
 * store. The engine without a jurisdiction therefore decides: it holds either the store, or the name of the
 * jurisdiction that does. Another engine asks it once, before it creates its store.
 */
import { engineOf, jurisdictionOf, PlacementError } from "../placement.ts";
import type { Env, ObjectState, ObjectStorage, SqlValue } from "../platform.ts";

/** That question's request. It carries no input, so it would do no harm from a client. */
export const JURISDICTION_URL = "https://engine.invalid/jurisdiction";

/** Releases that know no jurisdiction refuse layout 0, and so create no store here after a rollback. */
const CREATE_POINTER = `
  create table pylota_jurisdiction (name text not null);
  drop table if exists pylota_meta;
  create table pylota_meta as select 0 as layout, 0 as versions_used;
`;

/** Null: the table is empty or missing. */
function firstValueIn({ sql }: ObjectStorage, table: string): SqlValue {
  const [exists] = Array.from(sql.exec("select 1 from sqlite_master where name = ?", table).raw());
  return (exists && Array.from(sql.exec(`select * from ${table} limit 1`).raw())[0]?.[0]) ?? null;
}

/** A start that refused its settings leaves tables without rows. */
export const holdsStore = (storage: ObjectStorage): boolean => firstValueIn(storage, "pylota_rows") !== null;

/** For the engine without a jurisdiction. @returns the store's jurisdiction. If there is no store yet, the setting decides. */
export function decideJurisdiction(storage: ObjectStorage, env: Env): string | null {
  if (holdsStore(storage)) return null;
  const decided = firstValueIn(storage, "pylota_jurisdiction") as string | null, wanted = jurisdictionOf(env);
  if (decided !== null || wanted === null) return decided;
  storage.transactionSync(() => {
    storage.sql.exec(CREATE_POINTER);
    storage.sql.exec("insert into pylota_jurisdiction values (?)", wanted);
  });
  return wanted;
}

/** @throws PlacementError unless this object is the place of the store, and the setting agrees */
export async function checkJurisdiction({ id, storage }: ObjectState, env: Env): Promise<void> {
  const own = id.jurisdiction ?? null;
  let actual = own;
  if (own === null) actual = decideJurisdiction(storage, env);
  else if (!holdsStore(storage)) actual = await (await engineOf(env, null).fetch(JURISDICTION_URL)).json();
  if (actual === own && actual === jurisdictionOf(env)) return;
  const [created, fix] = actual === null
    ? ["without a jurisdiction", "Unset PM_WORKERS_JURISDICTION"]
    : [`in the jurisdiction ${actual}`, `Set PM_WORKERS_JURISDICTION=${actual}`];
  throw new PlacementError(
    `Cannot start: this Worker's store was created ${created}, and Cloudflare cannot move it. ${fix}. ` +
      "To move the data, deploy a Worker with another name, and run `pylota-webhooks store copy`.",
  );
}
