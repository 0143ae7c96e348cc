-- The store's rows, in a schema of their own, as every release creates them. `migrate.ts` lists the revisions that follow.
do $$
begin
  -- `if not exists` would need the privilege to create a schema, also where an administrator has prepared it.
  if to_regnamespace('pylota_store') is null then create schema pylota_store; end if;
end $$;

-- A change that older releases cannot work with counts it up. A release refuses a store whose number it does not know.
create table pylota_store.release (schema_version int not null);
insert into pylota_store.release values (1);

-- Most rows are a queue: written, changed once or twice, deleted. Free room on each page keeps a changed row on its
-- page, and vacuum comes after so many dead rows, however large the table is.
create table pylota_store.rows (
  version bigint not null,
  expires int not null, -- hours since 1970, rounded up, so that writing a row again seldom touches the index. 0: never
  key bytea primary key,
  value bytea not null
) with (
  fillfactor = 85,
  autovacuum_vacuum_scale_factor = 0,
  autovacuum_vacuum_threshold = 20000,
  autovacuum_vacuum_cost_delay = 0,
  autovacuum_analyze_scale_factor = 0.5
);
alter table pylota_store.rows alter column value set storage external;
create index rows_expires on pylota_store.rows (expires) where expires > 0;

create sequence pylota_store.versions cache 1;

-- One commit: all of it is written, or it fails with PY409 because a check failed. Keys come in their order.
-- The statement that changes a row also checks its version, so each row is found once and is locked by its own
-- change. What is only checked is locked until the end, also a key that is not there.
create function pylota_store.commit(
  new_keys bytea[], new_values bytea[], new_expires int[], -- checked to be absent, and written
  next_keys bytea[], next_values bytea[], next_expires int[], next_versions bigint[], -- checked, and written
  gone_keys bytea[], gone_versions bigint[], -- checked, and deleted
  set_keys bytea[], set_values bytea[], set_expires int[], -- written
  deleted_keys bytea[],
  same_keys bytea[], same_versions bigint[], -- checked
  absent_keys bytea[] -- checked to be absent
) returns bigint language plpgsql as $$
declare
  written bigint := nextval('pylota_store.versions');
  found_rows int;
begin
  if cardinality(same_keys) > 0 then
    perform 1 from unnest(same_keys, same_versions) as c(key, version)
      join pylota_store.rows r on r.key = c.key where r.version = c.version order by r.key for share of r;
    get diagnostics found_rows = row_count;
    if found_rows < cardinality(same_keys) then raise sqlstate 'PY409'; end if;
  end if;
  if cardinality(absent_keys) > 0 then
    insert into pylota_store.rows select written, 0, key, '' from unnest(absent_keys) as c(key) on conflict do nothing;
    get diagnostics found_rows = row_count;
    if found_rows < cardinality(absent_keys) then raise sqlstate 'PY409'; end if;
    delete from pylota_store.rows where key = any(absent_keys);
  end if;
  if cardinality(next_keys) > 0 then
    update pylota_store.rows r set value = c.value, expires = c.expires, version = written
      from unnest(next_keys, next_values, next_expires, next_versions) as c(key, value, expires, version)
      where r.key = c.key and r.version = c.version;
    get diagnostics found_rows = row_count;
    if found_rows < cardinality(next_keys) then raise sqlstate 'PY409'; end if;
  end if;
  if cardinality(gone_keys) > 0 then
    delete from pylota_store.rows r using unnest(gone_keys, gone_versions) as c(key, version)
      where r.key = c.key and r.version = c.version;
    get diagnostics found_rows = row_count;
    if found_rows < cardinality(gone_keys) then raise sqlstate 'PY409'; end if;
  end if;
  if cardinality(new_keys) > 0 then
    insert into pylota_store.rows select written, expires, key, value
      from unnest(new_keys, new_values, new_expires) as c(key, value, expires) on conflict do nothing;
    get diagnostics found_rows = row_count;
    if found_rows < cardinality(new_keys) then raise sqlstate 'PY409'; end if;
  end if;
  if cardinality(deleted_keys) > 0 then
    delete from pylota_store.rows where key = any(deleted_keys);
  end if;
  if cardinality(set_keys) > 0 then
    insert into pylota_store.rows as r select written, expires, key, value
      from unnest(set_keys, set_values, set_expires) as c(key, value, expires)
      on conflict (key) do update set value = excluded.value, expires = excluded.expires, version = excluded.version
      where r.version < excluded.version;
    get diagnostics found_rows = row_count;
    -- Somebody took a later number and was faster. This commit needs a new one: a key's versions only grow.
    if found_rows < cardinality(set_keys) then raise serialization_failure; end if;
  end if;
  return written;
end $$;
