-- Converts what the outbox's earlier versions left. At this point the tables exist, and `emit` is still the old function.
-- Each step changes nothing in a new or a current outbox.

-- Up to version 4 (release 0.12.0), usage of the schema was enough to emit. Every role that was granted usage stays. A
-- grant to `public` keeps the roles that exist now, except those that read all data and cannot write to the outbox.
do $$
declare
  emit constant oid := to_regprocedure('pylota.emit(text, text, text, json, text)');
  could_emit constant oid[] := array(
    select oid from pg_roles where rolname !~ '^pg_' and not rolsuper
      and has_schema_privilege(oid, 'pylota', 'usage') and has_function_privilege(oid, emit, 'execute')
  );
  kept text;
  denied text;
begin
  if (select prosrc ~ 'require_emitter|not fully installed' from pg_proc where oid = emit) then return; end if;
  perform pylota.restrict_emit(array(
    select a.grantee from pg_namespace n, aclexplode(coalesce(n.nspacl, acldefault('n', n.nspowner))) a
      where n.nspname = 'pylota' and a.grantee <> 0 and a.privilege_type = 'USAGE'
    union select emitter from unnest(could_emit) emitter
      where has_schema_privilege('public', 'pylota', 'usage') and (
        pg_has_role(emitter, to_regrole('pg_read_all_data'), 'usage') is not true
        or has_table_privilege(emitter, to_regclass('pylota.outbox'), 'insert')
      )
  ));
  select string_agg(emitter::regrole::text, ', ') filter (where has_function_privilege(emitter, emit, 'execute')),
      string_agg(emitter::regrole::text, ', ') filter (where not has_function_privilege(emitter, emit, 'execute'))
    into kept, denied from unnest(could_emit) emitter;
  raise notice 'Roles that may emit, besides superusers: %.', coalesce(kept, 'none');
  if denied is not null then
    raise warning 'Roles that can no longer emit, because no grant names them: %.', denied using
      hint = 'If one of them is an application: grant execute on function pylota.emit(text, text, text, json, text) to ROLE';
  end if;
end $$;

-- Up to version 5 (release 0.14.0), the outbox did not record its origin, and `pylota.ids` had a key. The tables change
-- only where they must, for that waits for a relay's turn.
do $$
begin
  if not exists (select from pg_attribute where attrelid = 'pylota.service'::regclass and attname = 'origin') then
    alter table pylota.service add origin text, add ids int;
  end if;
  if to_regclass('pylota.ids_pkey') is not null then alter table pylota.ids drop constraint ids_pkey; end if;
end $$;

-- Up to version 3 (release 0.11.0), the relay deleted the newest commit too. Refused events may have the highest numbers.
insert into pylota.commits
  select max(position), 0 from pylota.outbox where position > 0
    having max(position) > (select coalesce(max(position), 0) from pylota.commits)
  on conflict do nothing;
