/** Which roles can put events into an application's outbox, of any version. `outbox.sql` has the rules. */
import type { Connection } from "./connection.ts";

/** Names of roles, without superusers and PostgreSQL's predefined roles. */
export interface OutboxAccess {
  /** Roles that can call `emit`. */
  emitters: string[];
  /** Roles that can write to the tables although no grant names them, such as members of `pg_write_all_data`. */
  writers: string[];
  /** The groups that give `writers` that privilege, of which they are direct members. */
  writerGroups: string[];
  /** All roles that can write to the tables but cannot call `emit`, including the relay's. */
  otherWriters: string[];
}

/** It reads only the catalog, so it needs no grant, and it finds no rows where there is no outbox. */
const ROLES = `select r.rolname as name, named.execute or named.usage as is_named,
    has_function_privilege(r.oid, p.oid, 'execute')
      and (p.prosrc !~ 'require_emitter' or named.execute or named.usage_to_emit) as emits,
    has_any_column_privilege(r.oid, c.oid, 'insert, update') as writes,
    (
      select json_agg(distinct m.roleid::regrole::text) from pg_auth_members m
        where m.member = r.oid and has_any_column_privilege(m.roleid, c.oid, 'insert, update')
    ) as groups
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
  const access: OutboxAccess = { emitters: [], writers: [], writerGroups: [], otherWriters: [] };
  for (const { name, is_named, emits, writes, groups } of await connection.rows(ROLES)) {
    if (emits === "t") access.emitters.push(name!);
    else if (writes === "t") access.otherWriters.push(name!);
    if (is_named === "t" || writes !== "t") continue;
    access.writers.push(name!);
    access.writerGroups = [...new Set([...access.writerGroups, ...JSON.parse(groups ?? "[]")])];
  }
  return access;
}

export const describeAccess = ({ emitters, otherWriters }: OutboxAccess): string =>
  `Roles that may emit, besides superusers: ${emitters.join(", ") || "none"}.` +
  (otherWriters.length === 0
    ? ""
    : `\nOther roles that can send events by writing to the tables: ${otherWriters.join(", ")}.`);
