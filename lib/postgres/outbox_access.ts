/** Which roles can put events into an application's outbox, of any version. `outbox.sql` has the rules. */
import type { Connection } from "./connection.ts";

/** Names of roles, without superusers and PostgreSQL's predefined roles. */
export interface OutboxAccess {
  /** Roles that can call `emit`. */
  emitters: string[];
  /** Those emitters that no grant names, directly or through a group. Only an outbox up to version 4 has any. */
  unnamed: string[];
  /** Roles that can write to the tables although no grant names them, such as members of `pg_write_all_data`. */
  writers: string[];
}

/** It reads only the catalog, so it needs no grant, and it finds no rows where there is no outbox. */
const ROLES = `select r.rolname as name, named.execute or named.usage as is_named,
    has_function_privilege(r.oid, p.oid, 'execute')
      and (p.prosrc !~ 'require_emitter' or named.execute or named.usage_to_emit) as emits,
    has_table_privilege(r.oid, c.oid, 'insert, update') as writes
  from pg_namespace n
    join pg_class c on c.relnamespace = n.oid and c.relname = 'outbox'
    join pg_proc p on p.pronamespace = n.oid and p.proname = 'emit' and p.prosecdef
    join pg_roles r on not r.rolsuper and r.rolname !~ '^pg_' and has_schema_privilege(r.oid, n.oid, 'usage')
    cross join lateral (
      select bool_or(privilege_type = 'EXECUTE') as execute, bool_or(privilege_type = 'USAGE') as usage,
        bool_or(privilege_type = 'USAGE' and (
          has_table_privilege(grantee, c.oid, 'update') or not has_table_privilege(grantee, c.oid, 'select')
        )) as usage_to_emit
      from aclexplode(coalesce(p.proacl, acldefault('f', p.proowner)) || n.nspacl)
      where grantee <> 0 and pg_has_role(r.oid, grantee, 'usage')
    ) named
  where n.nspname = 'pylota' order by r.rolname`;

export async function readOutboxAccess(connection: Connection): Promise<OutboxAccess> {
  const access: OutboxAccess = { emitters: [], unnamed: [], writers: [] };
  for (const { name, is_named, emits, writes } of await connection.rows(ROLES)) {
    if (emits === "t") access.emitters.push(name!);
    if (is_named === "t") continue;
    if (emits === "t") access.unnamed.push(name!);
    if (writes === "t") access.writers.push(name!);
  }
  return access;
}

export const describeEmitters = ({ emitters }: OutboxAccess): string =>
  `Roles that may emit, besides superusers: ${emitters.join(", ") || "none"}.`;
