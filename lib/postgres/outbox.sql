-- Pylota's outbox in an application's own database: an event is emitted in the transaction that changes the state, so
-- it exists if and only if that transaction commits.
--
--   begin;
--     update orders set state = 'paid' where id = 1001;
--     select pylota.emit('customer_42', 'order-1001', 'order.paid', '{"order_id": 1001, "amount": 42.50}');
--   commit;
--
-- An event may have channels: `pylota.emit(..., channels => array['project_7'])`. It may also have
-- `headers => '{"X-Shop": "7"}'`, and older forms of its data: `versions => '{"2026-04": {"total": 42.5}}'`. For an
-- import, `priority => 'low'` lets other events go first.
--
-- The relay sends the rows to Pylota and deletes them. Events of one owner go out in the order of their commits. A copy
-- stays in `pylota.relayed`, by default for five minutes.
--
-- For PostgreSQL 13 and later, without an extension. The file may be run again: it changes what an older one left. It
-- needs a role that may create a schema in the database. What others need:
--
--   an application   grant usage on schema pylota to application;
--                    grant execute on function pylota.emit(text, text, text, json, text) to application;
--   the relay        grant usage on schema pylota to relay;
--                    grant select, update, delete on pylota.outbox, pylota.commits to relay;
--                    grant select on sequence pylota.places to relay;
--                    grant select, insert, delete on pylota.service, pylota.relayed to relay;
--                    grant insert on pylota.outbox to relay;
--
-- That one grant of `execute` covers every overload of `emit`. A role such as pg_read_all_data does not replace it.
--
-- A transaction that is prepared (PREPARE TRANSACTION) must say `set local pylota.notify = off` first, for PostgreSQL
-- prepares none that notifies. The relay then finds its events within seconds.

do $$
declare
  installed constant int := (
    select max(substring(p.prosrc from 'outbox_version constant int := ([0-9]+)')::int)
      from pg_catalog.pg_proc p where p.proname = 'emit' and p.pronamespace = to_regnamespace('pylota')
  );
  inherited record;
  is_new_schema constant boolean := to_regnamespace('pylota') is null;
begin
  if installed > 7 then
    raise object_not_in_prerequisite_state using
      message = format('Cannot install version 7 of the outbox: the database has the newer version %s.', installed),
      hint = 'Keep that version, or install it again with the release that it came from.';
  end if;
  if is_new_schema then
    create schema pylota;
  end if;
  if to_regprocedure('pylota.emit(text, text, text, json, text)') is null then
    -- A placeholder, which holds the privileges until it is replaced below.
    create function pylota.emit(tenant text, owner text, type text, data json, id text default null)
    returns uuid language plpgsql as 'begin raise ''Cannot emit the event: the outbox is not fully installed.''; end';
    -- Default privileges were not given with the outbox in mind.
    for inherited in
      select 'function pylota.emit(text, text, text, json, text)' as object, a.grantee::regrole::text as grantee
        from pg_proc p, aclexplode(p.proacl) a
        where p.oid = to_regprocedure('pylota.emit(text, text, text, json, text)') and a.grantee not in (0, p.proowner)
      union select 'schema pylota', coalesce(nullif(a.grantee, 0)::regrole::text, 'public')
        from pg_namespace n, aclexplode(n.nspacl) a
        where is_new_schema and n.nspname = 'pylota' and a.grantee <> n.nspowner
    loop
      execute format('revoke all on %s from %s', inherited.object, inherited.grantee);
      raise notice 'The default privileges of % do not apply to the %.', inherited.grantee, inherited.object;
    end loop;
  end if;
end $$;

-- Who may emit. After `restrict_emit`, the privilege to execute `emit` alone decides.
--
-- Until then `public` has that privilege: after a first installation that names no application, which may be followed
-- by `grant usage on schema` alone, and after a restore without privileges. `emit` then admits only the members of these
-- roles, which were given a grant by name. Usage does not count for a role that was set up to read the outbox.
create or replace function pylota.named_emitters() returns setof oid language sql stable as $$
  select a.grantee from pg_proc p, aclexplode(coalesce(p.proacl, acldefault('f', p.proowner))) a
    where p.oid = to_regprocedure('pylota.emit(text, text, text, json, text)') and a.grantee <> 0
  union all
  select a.grantee from pg_namespace n, aclexplode(n.nspacl) a
    where n.nspname = 'pylota' and a.grantee <> 0 and a.privilege_type = 'USAGE'
      and (has_table_privilege(a.grantee, 'pylota.outbox'::text, 'update')
        or not has_table_privilege(a.grantee, 'pylota.outbox'::text, 'select'))
$$;

-- Raises an error unless the caller may emit. A security definer function cannot see its caller, so the role of the
-- session stands in for it.
create or replace function pylota.require_emitter(caller name) returns void
language plpgsql stable security definer set search_path = pg_catalog, pg_temp as $$
declare
  emit constant oid := 'pylota.emit(text, text, text, json, text)'::regprocedure;
begin
  if has_function_privilege(caller, emit, 'execute') then
    if not has_function_privilege('public', emit, 'execute') then return; end if;
    caller := coalesce(nullif(current_setting('role'), 'none'), session_user);
    if exists (select from pylota.named_emitters() named where pg_has_role(caller, named, 'usage')) then return; end if;
    -- A role without usage has come through a security definer function of the application, such as a trigger. That is
    -- certain only if the session cannot change to a role with usage, and irrelevant if it can change to an emitter.
    if not has_schema_privilege(caller, 'pylota', 'usage') and (
      exists (select from pylota.named_emitters() named where pg_has_role(session_user, named, 'member'))
      or not exists (
        select from pg_roles where pg_has_role(session_user, oid, 'member') and has_schema_privilege(oid, 'pylota', 'usage')
      )
    ) then return; end if;
  end if;
  raise insufficient_privilege using
    message = format('Cannot emit the event: permission denied for the role %I.', caller),
    hint = 'Name the role that calls pylota.emit: pylota-webhooks outbox install --postgres URL --application ROLE';
end $$;
grant execute on function pylota.require_emitter(name) to public;

-- Takes `emit` from `public`, and grants it to the roles that relied on that: by default, to `named_emitters`.
create or replace function pylota.restrict_emit(kept oid[] default null) returns void
language plpgsql set search_path = pg_catalog, pg_temp as $$
declare
  emitter regrole;
begin
  if not has_function_privilege('public', 'pylota.emit(text, text, text, json, text)', 'execute') then return; end if;
  foreach emitter in array coalesce(kept, array(select pylota.named_emitters())) loop
    execute format('grant execute on function pylota.emit(text, text, text, json, text) to %s', emitter);
  end loop;
  revoke execute on function pylota.emit(text, text, text, json, text) from public;
end $$;

-- Where a row is written: `<database>.<server's start>`. A dump that is restored and a template's clone differ in the
-- first part, and a physical copy in the second. A relay takes no row of another database.
--
-- The result is constant for a session. So the function is declared immutable, and runs when a statement is planned and
-- not for each row.
create or replace function pylota.stamp() returns text
language plpgsql immutable security definer set search_path = pg_catalog, pg_temp as $$
declare
  cluster bigint;
begin
  begin
    cluster := (pg_control_system()).system_identifier;
  exception when insufficient_privilege or feature_not_supported then
    cluster := 0;
  end;
  -- The sequence's folder has the database's id. A query for that would slow down each session's first event.
  return concat(to_hex(hashtextextended(concat(cluster, rtrim(pg_relation_filepath(to_regclass('pylota.places')), '0123456789'),
    to_regclass('pylota.outbox')::oid) collate "C", 0)), '.', encode(timestamptz_send(pg_postmaster_start_time()), 'hex'));
end $$;
grant execute on function pylota.stamp() to public;

-- Counts events and commits.
create sequence if not exists pylota.places;
-- Counts nothing. It holds the last place of a serializable transaction, plus an offset that identifies the server.
create sequence if not exists pylota.places_checked;

create table if not exists pylota.outbox (
  id uuid not null,
  tenant text not null,
  -- Null: the event has none, and so no order.
  owner text,
  -- Its channels follow the name: `order.paid channels:project_7,eu`.
  type text not null,
  -- Sent as it was written. With headers or versions it is the array [data, headers, versions], and the type
  -- says so: `order.paid +extras channels:eu`. A low priority is a fourth element.
  data json not null,
  -- An id of the application's own. Without it `id` is the event's id.
  event_id text,
  created_at timestamptz not null default clock_timestamp(),
  -- Bytes that it takes in a request, at the most.
  size int not null,
  place bigint not null,
  -- Events of one transaction have the place of its first.
  batch bigint not null,

  -- What follows is written by the relay, if the event cannot go out yet. Then its place in the order of commits:
  position bigint,
  -- Why Pylota refused it: {"code", "message", "fix"}. Null: an earlier event of its owner waits.
  refusal json,
  refused_at timestamptz,
  -- When it is tried again. The later ones of its owner follow.
  retry_at timestamptz,

  -- Only `emit` and the relay have this search path. Rows that are loaded without the column are not this database's.
  stamp text collate "C" not null default
    case when starts_with(current_setting('search_path'), 'pg_catalog') then pylota.stamp() else 'unknown' end,
  primary key (batch, place)
);

-- Where they are there, not even `create index if not exists` is said: it waits for all transactions that emitted, and
-- lets nobody emit meanwhile.
do $$
begin
  if to_regclass('pylota.outbox_behind') is null then
    create index outbox_behind on pylota.outbox (tenant, owner, position, place) where position is not null;
  end if;
  if to_regclass('pylota.outbox_retry') is null then
    create index outbox_retry on pylota.outbox (retry_at) where retry_at is not null;
  end if;
end $$;

-- Transactions that committed and whose events wait, in the order of their commits. The newest row always stays, and its
-- position is the highest number in use.
create table if not exists pylota.commits (
  position bigint primary key,
  batch bigint not null
);

-- Events that Pylota has accepted lately. If its store loses them, the relay moves them back into the outbox.
create table if not exists pylota.relayed (
  -- The same for all events of a turn, and later for each turn.
  relayed_at timestamptz not null,
  ordinal int not null,
  service text not null,
  receipt text not null,
  tenant_id text not null,
  id uuid not null,
  tenant text not null,
  owner text,
  type text not null,
  data json not null,
  event_id text,
  created_at timestamptz not null,
  size int not null,
  stamp text collate "C" not null default
    case when starts_with(current_setting('search_path'), 'pg_catalog') then pylota.stamp() else 'unknown' end,
  primary key (relayed_at, ordinal)
);

-- `repair_places` runs as the owner of `emit`, and another role may have created this sequence in an upgrade.
do $$
begin
  execute format('grant select, update on sequence pylota.places_checked to %s', (
    select proowner::regrole from pg_proc where oid = to_regprocedure('pylota.emit(text, text, text, json, text)')
  ));
end $$;

-- A relay's role gets the grants that it lacks.
do $$
declare
  relay regrole;
begin
  for relay in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
      where c.oid = 'pylota.outbox'::regclass and a.grantee not in (0, c.relowner)
        and a.privilege_type in ('SELECT', 'UPDATE', 'DELETE')
      group by a.grantee having count(distinct a.privilege_type) = 3
  loop
    execute format('grant select, insert, delete on pylota.relayed to %s', relay);
    execute format('grant insert on pylota.outbox to %s', relay);
  end loop;
end $$;

-- The service that takes the events: the first whose relay works here. Another one takes none. The relay records its
-- store, its environment, this database and the stamps of its rows as JSON in `origin`. By those it tells a copy of the
-- database from a move. Only the relay of version 6 uses `ids`.
create table if not exists pylota.service (
  id text not null,
  is_only boolean primary key default true check (is_only),
  origin text,
  ids int
);

-- Identifies the outbox after its database has moved. Logical replication adds the source's id to the target's.
create table if not exists pylota.ids (id uuid not null);

-- Only where it is missing, for the change waits for a relay's turn.
do $$
begin
  if (select relreplident <> 'f' from pg_class where oid = 'pylota.ids'::regclass) then
    alter table pylota.ids replica identity full;
  end if;
end $$;

-- include migrations/outbox/upgrade.sql

insert into pylota.ids select gen_random_uuid() where not exists (select from pylota.ids);
grant select on pylota.ids to public;

-- Holds a row only while its transaction commits. A row that is inserted here calls `settle` after the triggers that
-- wait already.
create unlogged table if not exists pylota.rounds (
  batch bigint not null,
  asked_at timestamptz not null
);

-- Rows come and go. Each table is cleaned as soon as there is something to clean, and at full speed.
alter table pylota.outbox set (
  autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 2000, autovacuum_vacuum_cost_delay = 0,
  toast.autovacuum_vacuum_scale_factor = 0, toast.autovacuum_vacuum_threshold = 2000,
  toast.autovacuum_vacuum_cost_delay = 0
);
alter table pylota.commits set (
  autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 2000, autovacuum_vacuum_cost_delay = 0
);
alter table pylota.rounds set (
  autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 2000, autovacuum_vacuum_cost_delay = 0
);
alter table pylota.relayed set (autovacuum_vacuum_cost_delay = 0, toast.autovacuum_vacuum_cost_delay = 0);

-- Whether `places` has only risen since it was checked on the server with this offset. It reads no table.
create or replace function pylota.is_checked(here bigint) returns boolean language plpgsql as $$
declare
  checked constant bigint := (select last_value from pylota.places_checked) - here;
begin
  return (select last_value from pylota.places) - checked between 0 and 2147483647;
end $$;

-- Moves `places` past every number in use, if it is behind: logical replication copies rows, but no sequences. The gap
-- exceeds what other sessions can draw meanwhile, so the sequence never goes back. The lock is released at once, because
-- a lock until the commit could deadlock the application's transactions.
-- With `here`, only the first caller does that, and records it in `places_checked`.
create or replace function pylota.repair_places(here bigint default null) returns void
language plpgsql set search_path = pg_catalog, pg_temp set lock_timeout = 0 as $$
declare
  highest bigint;
begin
  perform pg_advisory_lock(1887005807, 259);
  if here is null or not pylota.is_checked(here) then
    highest := greatest((select max(position) from pylota.commits), (select max(batch) from pylota.outbox));
    if nextval('pylota.places') <= highest then perform setval('pylota.places', highest + 1000000); end if;
    if here is not null then perform setval('pylota.places_checked', here + nextval('pylota.places')); end if;
  end if;
  perform pg_advisory_unlock(1887005807, 259);
exception when query_canceled or others then
  perform pg_advisory_unlock(1887005807, 259);
  raise;
end $$;

-- `repair_places` for the relay, which is known by its grants on the outbox.
create or replace function pylota.advance_places(here bigint default null) returns void
language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
  caller constant name := coalesce(nullif(current_setting('role'), 'none'), session_user);
begin
  if not (has_table_privilege(caller, 'pylota.outbox', 'select') and has_table_privilege(caller, 'pylota.outbox', 'update')) then
    raise insufficient_privilege using
      message = format('Cannot repair the outbox''s sequence: the role %I is not a relay.', caller);
  end if;
  perform pylota.repair_places(here);
end $$;
grant execute on function pylota.advance_places(bigint) to public;

-- The `type` column of an event with these channels. Null and an empty array are none.
create or replace function pylota.with_channels(type text, channels text[])
returns text language plpgsql stable set search_path = pg_catalog, pg_temp as $$
declare
  problem text;
begin
  perform pylota.require_emitter(current_user);
  if coalesce(cardinality(channels), 0) = 0 then return type; end if;
  select format('its channel %s is not valid', coalesce(to_json(left(channel, 140))::text, 'null')) into problem
    from unnest(channels) channel where (channel collate "C" ~ '^[A-Za-z0-9_.:+-]{1,128}$') is not true limit 1;
  if cardinality(channels) > 10 then problem := format('it has %s channels', cardinality(channels)); end if;
  if problem is not null then
    raise invalid_parameter_value using
      message = format('Cannot emit the event: %s.', problem),
      hint = 'Give up to 10 names of 1 to 128 letters (A to Z, in either case), digits and - _ . : +, such as '
        'array[''project_7'']. Or leave them out.';
  end if;
  return type collate "C" || ' channels:' || array_to_string(channels collate "C", ',');
end $$;
grant execute on function pylota.with_channels(text, text[]) to public;

-- The columns `type` and `data` of an event with these headers and versions. Null and an empty object are none.
create or replace function pylota.with_extras(inout type text, inout data json, headers json, versions json)
language plpgsql stable set search_path = pg_catalog, pg_temp as $$
begin
  perform pylota.require_emitter(current_user);
  if concat(headers, versions) collate "C" ~ '^([[:space:]{}]|null)*$' then return; end if;
  type := type || ' +extras';
  data := json_build_array(data, headers, versions);
end $$;
grant execute on function pylota.with_extras(text, json, json, json) to public;

-- The same with a priority. Null is `normal`.
create or replace function pylota.with_priority(inout type text, inout data json, headers json, versions json, priority text)
language plpgsql stable set search_path = pg_catalog, pg_temp as $$
begin
  perform pylota.require_emitter(current_user);
  if coalesce(priority, 'normal') collate "C" = 'normal' then
    select e.type, e.data into type, data from pylota.with_extras(type, data, headers, versions) e;
  elsif priority collate "C" = 'low' then
    type := type || ' +extras';
    data := json_build_array(data, headers, versions, priority);
  else
    raise invalid_parameter_value using
      message = 'Cannot emit the event: its priority is not valid.',
      hint = 'Give priority => ''low'' or ''normal''. Beside priority, headers or versions, pass the id by name too.';
  end if;
end $$;
grant execute on function pylota.with_priority(text, json, json, json, text) to public;

-- Checks an event's `headers` or `versions`, and returns how many they are. Only the service knows the list of
-- versions.
create or replace function pylota.count_extras(field text, given json)
returns int language plpgsql set search_path = pg_catalog, pg_temp as $$
declare
  are_headers constant boolean := field = 'headers';
  -- The service's own pattern, `reservedPattern` in lib/http/event_headers.ts. A test compares the two.
  reserved_headers constant text := '^(authorization$|accept$|x[-_.]amz[-_.]|webhook[-_.]|svix[-_.])|^(content|proxy|sec|svix|webhook)-|^(accept[-_.]encoding$|alt[-_.]used$|connection$|content[-_.]digest$|content[-_.]disposition$|content[-_.]encoding$|content[-_.]language$|content[-_.]length$|content[-_.]location$|content[-_.]md5$|content[-_.]range$|content[-_.]transfer[-_.]encoding$|content[-_.]type$|cookie$|cookie2$|date$|expect$|host$|http2[-_.]settings$|keep[-_.]alive$|max[-_.]forwards$|proxy$|proxy[-_.]connection$|sec[-_.]ch[-_.]|sec[-_.]fetch[-_.]|sec[-_.]purpose$|sec[-_.]websocket[-_.]|set[-_.]cookie$|svix[-_.]id$|svix[-_.]signature$|svix[-_.]timestamp$|te$|trailer$|transfer[-_.]encoding$|upgrade$|user[-_.]agent$|via$|webhook[-_.]id$|webhook[-_.]signature$|webhook[-_.]test$|webhook[-_.]timestamp$|if[-_.]match$|if[-_.]modified[-_.]since$|if[-_.]none[-_.]match$|if[-_.]range$|if[-_.]unmodified[-_.]since$|range$|x[-_.]http[-_.]method$|x[-_.]http[-_.]method[-_.]override$|x[-_.]method$|x[-_.]method[-_.]override$|x[-_.]rewrite[-_.]url$|cdn[-_.]loop$|cf[-_.]connecting[-_.]|cf[-_.]ipcountry$|cf[-_.]pseudo[-_.]ipv4$|cf[-_.]visitor$|client[-_.]ip$|early[-_.]data$|fastly[-_.]client[-_.]ip$|forwarded$|forwarded[-_.]|front[-_.]end[-_.]https$|proxy[-_.]addr|proxy[-_.]args$|proxy[-_.]auth|proxy[-_.]cert|proxy[-_.]client|proxy[-_.]email$|proxy[-_.]extra[-_.]|proxy[-_.]for$|proxy[-_.]forwarded|proxy[-_.]group|proxy[-_.]host|proxy[-_.]http[-_.]|proxy[-_.]id$|proxy[-_.]ident$|proxy[-_.]identity$|proxy[-_.]ip|proxy[-_.]login$|proxy[-_.]method$|proxy[-_.]name$|proxy[-_.]path|proxy[-_.]port$|proxy[-_.]prefix$|proxy[-_.]principal|proxy[-_.]proto|proxy[-_.]query|proxy[-_.]real[-_.]ip$|proxy[-_.]remote|proxy[-_.]request[-_.]method$|proxy[-_.]request[-_.]ur|proxy[-_.]role|proxy[-_.]scheme$|proxy[-_.]script[-_.]name$|proxy[-_.]server|proxy[-_.]source[-_.]ip$|proxy[-_.]subject$|proxy[-_.]uid$|proxy[-_.]uri$|proxy[-_.]url$|proxy[-_.]user|remote[-_.]addr|remote[-_.]args$|remote[-_.]auth|remote[-_.]cert|remote[-_.]client|remote[-_.]email$|remote[-_.]extra[-_.]|remote[-_.]for$|remote[-_.]forwarded|remote[-_.]group|remote[-_.]host|remote[-_.]http[-_.]|remote[-_.]id$|remote[-_.]ident$|remote[-_.]identity$|remote[-_.]ip|remote[-_.]login$|remote[-_.]method$|remote[-_.]name$|remote[-_.]path|remote[-_.]port$|remote[-_.]prefix$|remote[-_.]principal|remote[-_.]proto|remote[-_.]query|remote[-_.]real[-_.]ip$|remote[-_.]remote|remote[-_.]request[-_.]method$|remote[-_.]request[-_.]ur|remote[-_.]role|remote[-_.]scheme$|remote[-_.]script[-_.]name$|remote[-_.]server|remote[-_.]source[-_.]ip$|remote[-_.]subject$|remote[-_.]uid$|remote[-_.]uri$|remote[-_.]url$|remote[-_.]user|sec[-_.]addr|sec[-_.]args$|sec[-_.]auth|sec[-_.]cert|sec[-_.]client|sec[-_.]email$|sec[-_.]extra[-_.]|sec[-_.]for$|sec[-_.]forwarded|sec[-_.]group|sec[-_.]host|sec[-_.]http[-_.]|sec[-_.]id$|sec[-_.]ident$|sec[-_.]identity$|sec[-_.]ip|sec[-_.]login$|sec[-_.]method$|sec[-_.]name$|sec[-_.]path|sec[-_.]port$|sec[-_.]prefix$|sec[-_.]principal|sec[-_.]proto|sec[-_.]query|sec[-_.]real[-_.]ip$|sec[-_.]remote|sec[-_.]request[-_.]method$|sec[-_.]request[-_.]ur|sec[-_.]role|sec[-_.]scheme$|sec[-_.]script[-_.]name$|sec[-_.]server|sec[-_.]source[-_.]ip$|sec[-_.]subject$|sec[-_.]uid$|sec[-_.]uri$|sec[-_.]url$|sec[-_.]user|ssl[-_.]client[-_.]|true[-_.]client[-_.]ip$|x[-_.]accel[-_.]|x[-_.]amzn[-_.]mtls[-_.]|x[-_.]amzn[-_.]oidc[-_.]|x[-_.]appengine[-_.]|x[-_.]azure[-_.]clientip$|x[-_.]azure[-_.]socketip$|x[-_.]client[-_.]cert|x[-_.]client[-_.]ip$|x[-_.]cluster[-_.]client[-_.]ip$|x[-_.]envoy[-_.]|x[-_.]forwarded|x[-_.]goog[-_.]authenticated[-_.]|x[-_.]goog[-_.]iap[-_.]|x[-_.]host$|x[-_.]middleware[-_.]cache$|x[-_.]middleware[-_.]invoke$|x[-_.]middleware[-_.]next$|x[-_.]middleware[-_.]override[-_.]|x[-_.]middleware[-_.]prefetch$|x[-_.]middleware[-_.]preflight$|x[-_.]middleware[-_.]redirect$|x[-_.]middleware[-_.]refresh$|x[-_.]middleware[-_.]request[-_.]|x[-_.]middleware[-_.]rewrite$|x[-_.]middleware[-_.]set[-_.]cookie$|x[-_.]middleware[-_.]skip$|x[-_.]middleware[-_.]subrequest|x[-_.]ms[-_.]client[-_.]principal|x[-_.]original[-_.]addr|x[-_.]original[-_.]args$|x[-_.]original[-_.]auth|x[-_.]original[-_.]cert|x[-_.]original[-_.]client|x[-_.]original[-_.]email$|x[-_.]original[-_.]extra[-_.]|x[-_.]original[-_.]for$|x[-_.]original[-_.]forwarded|x[-_.]original[-_.]group|x[-_.]original[-_.]host|x[-_.]original[-_.]http[-_.]|x[-_.]original[-_.]id$|x[-_.]original[-_.]ident$|x[-_.]original[-_.]identity$|x[-_.]original[-_.]ip|x[-_.]original[-_.]login$|x[-_.]original[-_.]method$|x[-_.]original[-_.]name$|x[-_.]original[-_.]path|x[-_.]original[-_.]port$|x[-_.]original[-_.]prefix$|x[-_.]original[-_.]principal|x[-_.]original[-_.]proto|x[-_.]original[-_.]query|x[-_.]original[-_.]real[-_.]ip$|x[-_.]original[-_.]remote|x[-_.]original[-_.]request[-_.]method$|x[-_.]original[-_.]request[-_.]ur|x[-_.]original[-_.]role|x[-_.]original[-_.]scheme$|x[-_.]original[-_.]script[-_.]name$|x[-_.]original[-_.]server|x[-_.]original[-_.]source[-_.]ip$|x[-_.]original[-_.]subject$|x[-_.]original[-_.]uid$|x[-_.]original[-_.]uri$|x[-_.]original[-_.]url$|x[-_.]original[-_.]user|x[-_.]originating[-_.]ip$|x[-_.]real[-_.]ip$|x[-_.]remote[-_.]addr|x[-_.]remote[-_.]args$|x[-_.]remote[-_.]auth|x[-_.]remote[-_.]cert|x[-_.]remote[-_.]client|x[-_.]remote[-_.]email$|x[-_.]remote[-_.]extra[-_.]|x[-_.]remote[-_.]for$|x[-_.]remote[-_.]forwarded|x[-_.]remote[-_.]group|x[-_.]remote[-_.]host|x[-_.]remote[-_.]http[-_.]|x[-_.]remote[-_.]id$|x[-_.]remote[-_.]ident$|x[-_.]remote[-_.]identity$|x[-_.]remote[-_.]ip|x[-_.]remote[-_.]login$|x[-_.]remote[-_.]method$|x[-_.]remote[-_.]name$|x[-_.]remote[-_.]path|x[-_.]remote[-_.]port$|x[-_.]remote[-_.]prefix$|x[-_.]remote[-_.]principal|x[-_.]remote[-_.]proto|x[-_.]remote[-_.]query|x[-_.]remote[-_.]real[-_.]ip$|x[-_.]remote[-_.]remote|x[-_.]remote[-_.]request[-_.]method$|x[-_.]remote[-_.]request[-_.]ur|x[-_.]remote[-_.]role|x[-_.]remote[-_.]scheme$|x[-_.]remote[-_.]script[-_.]name$|x[-_.]remote[-_.]server|x[-_.]remote[-_.]source[-_.]ip$|x[-_.]remote[-_.]subject$|x[-_.]remote[-_.]uid$|x[-_.]remote[-_.]uri$|x[-_.]remote[-_.]url$|x[-_.]remote[-_.]user|x[-_.]scheme$|x[-_.]sendfile[-_.]|x[-_.]ssl[-_.]|x[-_.]url[-_.]scheme$)';
  member record;
  names text[] := '{}';
  chars int := 0;
  problem text;
begin
  if json_typeof(given) = 'object' then
    -- `json_each` fails on an escape that the database's encoding lacks. This copy has a line break in its place.
    for member in
      select key collate "C" as key, (case when are_headers then lower(key collate "C") else key end) as name,
          json_typeof(value) as kind, (value #>> '{}') collate "C" as value
        from json_each(regexp_replace(given::text, E'\\\\u(?!00[2-7])', E'\\\\n', 'g')::json)
    loop
      chars := chars + length(member.key) + length(member.value);
      problem := format('%s in its %s ', to_json(left(member.key, 70)), field) || case
        when member.name = any (names) then 'is given twice'
        when cardinality(names) = case when are_headers then 20 else 50 end then 'is one too many'
        when not are_headers then case
          when member.key !~ '^[A-Za-z0-9][A-Za-z0-9_.-]{0,31}$' then 'is not a valid name'
          when member.kind <> 'object' then 'is not a JSON object' end
        when member.name !~ '^[a-z][a-z0-9_.-]{0,63}$' then 'is not a valid name'
        when member.name ~ reserved_headers then 'is reserved'
        when member.kind <> 'string' then 'is not a string'
        when member.value !~ '^[!-~]([ -~]*[!-~])?$' then 'is not visible ASCII, or has a space at an end'
        when length(member.value) > 4096 or chars > 8192 then 'is too long' end;
      exit when problem is not null;
      names := names || member.name;
    end loop;
  elsif json_typeof(given) <> 'null' then
    problem := format('its %s are a JSON %s, not an object', field, json_typeof(given));
  end if;
  if problem is null then return cardinality(names); end if;
  raise invalid_parameter_value using
    message = format('Cannot emit the event: %s.', problem),
    hint = case when are_headers
      then 'Give up to 20 headers, such as {"X-Shop": "7"}, with 4,096 characters in a value and 8,192 in all.'
      else 'Give up to 50 older forms of the data by payload version, such as {"2026-04": {"total": 42.5}}.' end;
end $$;

-- Raises an error for a type or for JSON that PostgreSQL accepts and the service rejects. `data` is the column's value.
-- A request may have 64 levels, of which its body, its list and the event take three.
create or replace function pylota.check_content(type text, data json)
returns void language plpgsql as $$
declare
  written text collate "C" := data::text;
  parsed jsonb;
  problem text;
begin
  -- jsonb cannot hold every escape or exponent, so a copy is parsed in which they are harmless.
  if written ~ E'\\\\u|[0-9][eE][-+]?[0-9]+[[:space:]]*[],}]' then
    written := regexp_replace(replace(written, E'\\\\', E'\\f\\b'), E'([0-9])[eE][-+]?[0-9]+([[:space:]]*[],}])', E'\\1\\2', 'g');
    if regexp_replace(written, E'\\\\ud[89ab]..\\\\ud[c-f]..', '', 'gi') ~* E'\\\\ud[89a-f]' then
      problem := 'its JSON has half of a surrogate pair';
    end if;
    written := regexp_replace(written, E'\\\\u(?!00(?!22)[2-7])', E'\\\\b\\\\f', 'g');
  end if;
  parsed := written::jsonb;
  problem := case
    when problem is not null then problem
    when type collate "C" in ('webhook.test', 'webhook.disabled', 'endpoint.failing', 'endpoint.recovered',
      'endpoint.disabled', 'endpoint.deliveries_dead') then 'its type is reserved for the service''s own events'
    -- jsonb keeps one member of each key, so its text then has fewer quotes.
    when octet_length(written) - octet_length(replace(written, '"', ''))
      > octet_length(parsed::text) - octet_length(replace(parsed::text collate "C", '"', ''))
      then 'its JSON has an object with the same key twice'
    -- The array is [data, headers, versions].
    when parsed @? (case jsonb_typeof(parsed) when 'array' then 'strict $.**{62} ? (@.type() == "object" || @.type() == "array")'::jsonpath
      else 'strict $.**{61} ? (@.type() == "object" || @.type() == "array")' end)
      then 'its JSON is nested deeper than 61 levels' end;
  if problem is not null then
    raise invalid_parameter_value using
      message = format('Cannot emit the event: %s.', problem),
      hint = 'Give a type of your own, and JSON of up to 61 levels with distinct keys and whole characters.';
  end if;
end $$;

-- How many bytes an event takes in a request, at the most. It has the rules of Pylota's API, and raises an error that
-- says what to do. Bytes are those of UTF-8, whatever the database's encoding.
create or replace function pylota.size_of(tenant text, owner text, type text, data json, id text)
returns int language plpgsql set search_path = pg_catalog, pg_temp as $$
declare
  -- In hexadecimal digits: U+0001 to U+001F, and U+007F to U+009F.
  control constant text := '^(..)*([01].|7f|c2[89].)';
  tenant_bytes constant bytea := convert_to(size_of.tenant, 'UTF8');
  id_bytes constant bytea := convert_to(size_of.id, 'UTF8');
  bytes int := octet_length(convert_to(size_of.data::text, 'UTF8'));
  channels_at constant int := strpos(size_of.type collate "C", ' channels:');
  channel_bytes int := 0;
  whole constant json := size_of.data;
  parts json[];
begin
  if channels_at > 0 then
    -- In JSON they also have quotes and brackets.
    channel_bytes := length(size_of.type) - channels_at + 30;
    -- Only what `with_channels` writes is cut off. Anything else is refused below, as part of the name.
    if pylota.with_channels('', string_to_array(substr(size_of.type, channels_at + 10) collate "C", ',')) <> '' then
      type := left(size_of.type, channels_at - 1);
    end if;
  end if;
  if right(size_of.type, 8) collate "C" = ' +extras' and json_typeof(size_of.data) = 'array' then
    type := left(size_of.type, -8);
    parts := array(select json_array_elements(size_of.data));
    if cardinality(parts) in (3, 4) then data := parts[1]; end if;
    perform pylota.count_extras('headers', parts[2]);
    -- The service stores a list of the versions with them.
    bytes := bytes + 30 + 10 * pylota.count_extras('versions', parts[3]);
  end if;
  if (size_of.tenant ~ '^ten_[0-7][0-9A-HJKMNP-TV-Z]{25}$' or octet_length(tenant_bytes) between 1 and 256
      and encode(tenant_bytes, 'hex') !~ control and size_of.tenant !~ '^(ten_.*|[.][.]?)$') is not true then
    raise invalid_parameter_value using
      message = 'Cannot emit the event: its tenant is not valid.',
      hint = 'Give your own id of the customer: 1 to 256 bytes without control characters, not beginning with ten_. '
        'Or give the tenant''s id in Pylota: ten_ and a ULID.';
  end if;
  if octet_length(convert_to(size_of.owner, 'UTF8')) not between 1 and 256 then
    raise invalid_parameter_value using
      message = 'Cannot emit the event: its owner is not valid.',
      hint = 'Give the key of what the event happened to, such as order-1001: 1 to 256 bytes. Or give null.';
  end if;
  if (size_of.type collate "C" ~ '^[A-Za-z0-9._:/-]+$' and octet_length(size_of.type) <= 256
      and size_of.type collate "C" not in ('.', '..')) is not true then
    raise invalid_parameter_value using
      message = 'Cannot emit the event: its type is not valid.',
      hint = 'Give 1 to 256 letters (A to Z, in either case), digits and . _ - : /, such as order.paid or '
        'orders/create. "." and ".." are not names.';
  end if;
  if (octet_length(id_bytes) between 1 and 256 and encode(id_bytes, 'hex') !~ control) is false then
    raise invalid_parameter_value using
      message = 'Cannot emit the event: its id is not valid.',
      hint = 'Give 1 to 256 bytes without control characters. Or leave it out.';
  end if;
  if (json_typeof(size_of.data) = 'object') is not true then
    raise invalid_parameter_value using
      message = 'Cannot emit the event: its data is not a JSON object.',
      hint = 'Give an object, such as {"order_id": 1001}.' || case json_typeof(size_of.data)
        when 'string' then ' This is a JSON string: if your driver serializes the value, do not serialize it yourself.'
        else '' end;
  end if;
  -- An event has at most 512 KiB, with what stands around its data.
  if bytes + length(size_of.type)
    + coalesce(octet_length(convert_to(to_json(size_of.owner)::text, 'UTF8')), 7) > 524077 then
    raise invalid_parameter_value using
      message = format('Cannot emit the event: its data has %s bytes%s, which is too much.', bytes,
        case when parts is not null then ' with its headers and versions' end),
      hint = 'Give less than 512 KiB: put the content elsewhere and refer to it.';
  end if;
  perform pylota.check_content(size_of.type, whole);
  -- In JSON a character takes up to six bytes. An event without an id has a UUID.
  return bytes + channel_bytes + 100 + length(size_of.type)
    + 6 * (octet_length(convert_to(concat(size_of.tenant, size_of.owner, size_of.id), 'UTF8')) + 36);
end $$;

-- Emits an event. Returns its id. It keeps no lock. Its texts may come from columns of any collation, also of one that
-- has no regular expressions. So they are compared by their bytes.
--
-- PL/pgSQL prepares each expression anew in every transaction, and that costs more than to evaluate it. So the usual
-- call has a fast path with few expressions. The fast path accepts only what the general path accepts, and leaves every
-- error to it. `done` takes the results that nobody needs, because an assignment is cheaper than `perform`.
--
-- Relays read the two version numbers from this function's source. That needs no grant. They follow the last `return`,
-- so no call evaluates them.
create or replace function pylota.emit(tenant text, owner text, type text, data json, id text default null)
returns uuid language plpgsql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
declare
  event uuid := gen_random_uuid();
  names text collate "C" := concat_ws(' ', coalesce(emit.type, ''), coalesce(emit.tenant, ''), coalesce(emit.owner, '0'),
    coalesce(emit.id, '0'));
  -- At least what `size_of` returns, for an event whose names are short and plainly valid. Otherwise null.
  size int := case
    when octet_length(names) < 256 and names ~ '^[0-9A-Za-z][0-9A-Za-z._:/-]* [0-z][!-~]* [!-~]+ [!-z][!-~]*$'
      and (not starts_with(emit.tenant collate "C", 'ten_') or emit.tenant collate "C" ~ '^ten_[0-7][0-9A-HJKMNP-TV-Z]{25}$')
      and json_typeof(emit.data) = 'object'
    then octet_length(convert_to(emit.data::text, 'UTF8')) + 6 * octet_length(names) + 316 end;
  place bigint;
  highest bigint;
  here bigint;
  batch text;
  owners text;
  lock text;
  done text;
begin
  -- Otherwise `size_of` checks it below.
  if size < 500000 then done := pylota.check_content(emit.type, emit.data); end if;
  -- The fast path: a transaction's first event.
  if size < 500000 and coalesce(current_setting('pylota.batch', true), '') = ''
    and current_setting('transaction_isolation') <> 'serializable'
    and current_setting('session_replication_role') <> 'replica'
  then
    -- A role with the privileges of this function's owner may always emit.
    if has_function_privilege('public', 'pylota.emit(text, text, text, json, text)'::regprocedure, 'execute')
      and not pg_has_role(coalesce(nullif(current_setting('role')::name, 'none'), session_user), current_user, 'usage')
    then
      perform pylota.require_emitter(current_user);
    end if;
    place := nextval('pylota.places');
    insert into pylota.outbox (id, tenant, owner, type, data, event_id, size, place, batch)
      select event, emit.tenant, emit.owner, emit.type, emit.data, emit.id, size, place, place
      where not exists (select from pylota.commits where position >= place);
    if found then
      done := set_config('pylota.batch', place::text, true) || set_config('pylota.owners',
        concat(',', coalesce(hashtext((emit.tenant || ' ' || emit.owner) collate "C") & 255, 256), ','), true);
      return event;
    end if;
  end if;

  -- Both last as long as the transaction, and go back with a savepoint.
  batch := coalesce(current_setting('pylota.batch', true), '');
  owners := coalesce(current_setting('pylota.owners', true), '');
  -- Owners share 256 locks, for a server has only some thousand. The last one is that of events without an owner.
  lock := coalesce(hashtext((emit.tenant || ' ' || emit.owner) collate "C") & 255, 256)::text || ',';
  if (size < 500000) is not true then
    size := pylota.size_of(emit.tenant collate "C", emit.owner, emit.type, emit.data, emit.id);
  end if;
  if has_function_privilege('public', 'pylota.emit(text, text, text, json, text)'::regprocedure, 'execute') then
    perform pylota.require_emitter(current_user);
  end if;
  if current_setting('session_replication_role') = 'replica' then
    raise object_not_in_prerequisite_state using
      message = 'Cannot emit the event: triggers are off in this session, so it would never be sent.',
      hint = 'Say first: set session_replication_role = origin';
  end if;
  -- An array without a type arrives here as text. All events with these channels would share that id. `{GUID}` is a usual id.
  if emit.id collate "C" ~ '^[{]( *("[A-Za-z0-9_.:+-]+"|[A-Za-z0-9_.:+-]+) *(,|(?=[}])))*[}]$'
    and emit.id collate "C" !~ '^[{][0-9A-Fa-f-]{32,36}[}]$' then
    raise invalid_parameter_value using
      message = format('Cannot emit the event: its id %s is a list of channels.', emit.id),
      hint = 'The fifth argument is the id. Pass channels by name: channels => array[''eu''].';
  end if;
  if batch = '' then
    -- Is the sequence behind? Serializable transactions that all read the end of `commits` would fail each other. So of
    -- those, only the first looks after the server has changed or the sequence went back.
    if current_setting('transaction_isolation') <> 'serializable' then
      select c.position into highest from pylota.commits c order by c.position desc limit 1;
    else
      here := abs(hashtextextended(concat_ws(' ', extract(epoch from pg_postmaster_start_time()), current_database(),
        pg_relation_filenode('pylota.places'), pg_relation_filenode('pylota.commits')), 0) / 2);
      if not pylota.is_checked(here) then perform pylota.repair_places(here); end if;
    end if;
  else
    highest := batch;
  end if;
  place := nextval('pylota.places');
  if place <= highest then
    perform pylota.repair_places();
    place := nextval('pylota.places');
  end if;
  if batch = '' then
    batch := set_config('pylota.batch', place::text, true);
    owners := ',';
    if here is not null then perform setval('pylota.places_checked', here + place); end if;
  end if;
  if position(',' || lock in (owners collate "C")) = 0 then
    owners := set_config('pylota.owners', owners || lock, true);
  end if;
  insert into pylota.outbox (id, tenant, owner, type, data, event_id, size, place, batch)
    values (event, emit.tenant, emit.owner, emit.type, emit.data, emit.id, size, place, batch::bigint);
  return event;
  declare
    outbox_version constant int := 7;
    -- A relay can serve this outbox if its release installs this version or a later one.
    oldest_relay constant int := 1;
  begin
  end;
end $$;

create or replace function pylota.refuse_array_id() returns uuid language plpgsql as $$
begin
  perform pylota.require_emitter(current_user);
  raise invalid_parameter_value using
    message = 'Cannot emit the event: its fifth argument is its id, and cannot be an array.',
    hint = 'Pass channels by name: channels => array[''eu''].';
end $$;
grant execute on function pylota.refuse_array_id() to public;

-- Overloads of `emit`: tenant, owner and id as text, uuid or a number, and data as json or jsonb, in every combination.
-- Each converts its arguments and calls the function above with the caller's rights. So `public` may execute them, and
-- the grants on that function alone decide who can emit.
--
-- `channels` is the last parameter, with or without `id` before it. It has no default, so no call without it finds
-- these overloads. A fifth argument without a type is the id, so channels must not seem to work in that position: an
-- overload with `id text[]` refuses them. The one for `channels =>` without an id takes varchar[], to differ from it.
--
-- `headers` and `versions` are passed by name, and have the type of `data`. Each of their overloads requires one of them,
-- so no other call finds it. Its sixth parameter must be an array, or a call with six untyped arguments would be ambiguous.
-- So beside them `id` is passed by name too. The same holds for `priority`. It is a domain, so that a fifth argument
-- without a name stays the id.
--
-- Data without a type (a literal, or a parameter that the driver leaves open) must resolve to json, which keeps its text.
-- PostgreSQL prefers neither json nor jsonb, but it prefers text to a domain over text. So the jsonb overloads declare
-- `type` as a domain, and lose whenever both fit. An overload for data as text would win instead, and drivers that
-- serialize an object for a json parameter would stop doing so. That is why there is none.
do $$
declare
  key_types text[] := array['text', 'uuid', 'numeric'];
  as_text constant json := json_build_object(
    'text', '%s', 'numeric', 'pg_catalog.trim_scale(%s)::pg_catalog.text', 'other', '%s::pg_catalog.text'
  );
  overload record;
begin
  if to_regtype('pylota.type_name') is null then
    create domain pylota.type_name as pg_catalog.text;
  end if;
  -- Integers are converted to numeric. Where somebody made them convert to text as well, only an exact match decides.
  if exists (
    select from pg_catalog.pg_cast where castcontext = 'i' and casttarget = 'pg_catalog.text'::regtype
      and castsource in ('smallint'::regtype, 'integer'::regtype, 'bigint'::regtype)
  ) then
    key_types := key_types || array['int2', 'int4', 'int8'];
  end if;
  for overload in
    with keys as (
      select 'pg_catalog.' || name as type, coalesce(as_text ->> name, as_text ->> 'other') as conversion
        from unnest(key_types) name
    ), data (type, name_type) as (
      values ('pg_catalog.json', 'pg_catalog.text'), ('pg_catalog.jsonb', 'pylota.type_name')
    )
    select
      format('tenant %s, owner %s, type %s, data %s, %s', tenant.type, owner.type, data.name_type, data.type, rest.parameters)
        as parameters,
      case when rest.parameters = 'id pg_catalog.text' then 'default null' end as id_default,
      case when rest.id is null then 'select pylota.refuse_array_id()' else format(
        'select pylota.emit(%s, %s, %s, $4::pg_catalog.json, %s)',
        format(tenant.conversion, '$1'), format(owner.conversion, '$2'),
        coalesce('pylota.with_channels($3::pg_catalog.text, ' || rest.channels || ')', '$3::pg_catalog.text'), rest.id
      ) end as body
    from keys tenant, keys owner,
      (
        select 'id ' || type, format(conversion, '$5'), null from keys
        union all select 'id ' || type || ', channels pg_catalog.text[]', format(conversion, '$5'), '$6' from keys
        union all select 'channels pg_catalog.varchar[]', 'null::pg_catalog.text', '$5::pg_catalog.text[]'
        union all select 'id pg_catalog.text[]', null, null
      ) rest (parameters, id, channels), data
    where data.type <> 'pg_catalog.json' or 'pg_catalog.text' <> any (array[tenant.type, owner.type])
      or rest.parameters <> 'id pg_catalog.text'
    union all select
      format('tenant %s, owner %s, type %s, data %s, %s %4$s, channels pg_catalog.text[] default null, '
        'id pg_catalog.anycompatible default null::pg_catalog.text' || extras.last,
        tenant.type, owner.type, data.name_type, data.type, extras.first),
      null,
      format('select pylota.emit($1, $2, e.type, e.data, $7, $6) from pylota.with_extras('
        '$3, $4::pg_catalog.json, %s::pg_catalog.json, versions::pg_catalog.json) e', extras.headers)
    from keys tenant, keys owner, data,
      (values ('headers', ', versions %4$s default null', 'headers'), ('versions', '', 'null')) extras (first, last, headers)
    union all select
      format('tenant %s, owner %s, type %s, data %s, priority pylota.type_name, channels pg_catalog.text[] default null, '
        'id pg_catalog.anycompatible default null::pg_catalog.text, versions %4$s default null, headers %4$s default null',
        tenant.type, owner.type, data.name_type, data.type),
      null,
      'select pylota.emit($1, $2, e.type, e.data, $7, $6) from pylota.with_priority('
        '$3, $4::pg_catalog.json, $9::pg_catalog.json, $8::pg_catalog.json, $5) e'
    from keys tenant, keys owner, data
  loop
    execute format(
      'create or replace function pylota.emit(%s %s) returns pg_catalog.uuid language sql as %L',
      overload.parameters, overload.id_default, overload.body
    );
    execute format('grant execute on function pylota.emit(%s) to public',
      regexp_replace(overload.parameters, ' default [^,]+', '', 'g'));
  end loop;
end $$;

-- Gives a transaction its place in the order of commits. Until it has committed no other with one of its owners gets
-- one: it holds their locks. Sorted, so that transactions with the same owners cannot wait for each other.
--
-- Who holds these locks must wait for nothing else. So it has to be the last of a commit's triggers: deferred foreign
-- keys may wait for rows that another transaction holds. Triggers run in the order in which they were called for. So
-- the first call, which the outbox triggers, only asks for a second one. Under `set constraints all immediate` the second
-- call is nested in the first, or comes in another statement. It then asks again, for the commit.
--
-- It reads no table as a whole: serializable transactions that do so on a table that all write to fail each other.
create or replace function pylota.settle() returns trigger
language plpgsql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
declare
  locks text;
  lock int;
  place bigint;
  done text;
begin
  if tg_relid = 'pylota.outbox'::regclass::oid then
    insert into pylota.rounds values (new.batch, statement_timestamp());
    return null;
  end if;
  if tg_relid <> 'pylota.rounds'::regclass::oid then raise insufficient_privilege; end if;
  delete from pylota.rounds where ctid = new.ctid;
  if pg_trigger_depth() > 1 or new.asked_at <> statement_timestamp() then
    set constraints pylota.settle_last deferred;
    insert into pylota.rounds values (new.batch, statement_timestamp());
    return null;
  end if;
  locks := btrim(current_setting('pylota.owners', true), ',');
  -- A single lock needs no query to sort it.
  if locks = '256' then done := pg_advisory_xact_lock_shared(1887005807, 256);
  elsif locks like '_%' and locks not like '%,%' then done := pg_advisory_xact_lock(1887005807, locks::int);
  else
    for lock in select key::int from unnest(string_to_array(locks, ',')) key order by 1 loop
      if lock = 256 then perform pg_advisory_xact_lock_shared(1887005807, lock);
      else perform pg_advisory_xact_lock(1887005807, lock);
      end if;
    end loop;
  end if;
  -- `emit` has checked the sequence. This covers one that was set back since.
  loop
    place := nextval('pylota.places');
    if place > new.batch then
      insert into pylota.commits values (place, new.batch) on conflict do nothing;
      exit when found;
    end if;
    perform pylota.repair_places();
  end loop;
  done := set_config('pylota.batch', '', true);
  -- Notifying transactions commit one after the other. So only a relay that sleeps is notified: it holds this lock.
  if current_setting('pylota.notify', true) is distinct from 'off'
    and not pg_try_advisory_xact_lock_shared(1887005807, 257) then
    done := pg_notify('pylota', '');
  end if;
  return null;
end $$;

-- When an event that held up its owner is gone, or is another owner's now, the next one goes on.
create or replace function pylota.go_on() returns trigger
language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
  if tg_table_schema <> 'pylota' then raise insufficient_privilege; end if;
  update pylota.outbox o set retry_at = now()
    where (o.batch, o.place) = (
      select batch, place from pylota.outbox
        where tenant = old.tenant and owner = old.owner and position is not null
        order by position, place limit 1
    );
  return null;
end $$;

-- An event that waits may be corrected. It has the rules of a new one, and is tried again at once. A corrected
-- type keeps the channels, unless it names others. Corrected data keeps the headers and versions, unless it is an array.
-- It keeps the priority, unless it is an array with a fourth element.
create or replace function pylota.correct() returns trigger
language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
  parts json[];
begin
  if tg_table_schema <> 'pylota' then raise insufficient_privilege; end if;
  if json_typeof(old.data) = 'array' then
    new.type := regexp_replace(new.type, '^([^ ]*)( [+]extras)?', E'\\1 +extras');
    parts := array(select json_array_elements(old.data));
    if json_typeof(new.data) = 'object' then new.data := json_build_array(new.data, parts[2], parts[3]); end if;
    if cardinality(parts) = 4 and json_typeof(new.data) = 'array' then
      parts := array(select json_array_elements(new.data)) || parts[4];
      if cardinality(parts) = 4 then new.data := json_build_array(variadic parts); end if;
    end if;
  end if;
  if strpos(new.type, ' channels:') = 0 then
    new.type := new.type || coalesce(substring(old.type from ' channels:.*'), '');
  end if;
  new.size := pylota.size_of(new.tenant, new.owner, new.type, new.data, new.event_id);
  if new.position is not null then new.retry_at := now(); end if;
  return new;
end $$;

-- Whoever may execute them can put them on a table of his own. Casts of its columns' types would then run his code with
-- the rights of the role that owns the schema. They also check their table, in case of a grant on all functions.
revoke execute on function pylota.settle(), pylota.go_on(), pylota.correct() from public;

-- Only the functions above call these helpers. They run with their caller's rights, so a grant on all functions gives
-- nothing away. The functions have several owners after an upgrade by another role.
do $$
declare
  helpers constant text := 'pylota.named_emitters, pylota.restrict_emit, pylota.is_checked, pylota.repair_places, '
    'pylota.size_of, pylota.count_extras, pylota.check_content';
begin
  execute format('grant execute on function %s to %s', helpers, (
    select string_agg(distinct proowner::regrole::text, ', ') from pg_proc where pronamespace = 'pylota'::regnamespace
  ));
  execute format('revoke execute on function %s from public', helpers);
end $$;

do $$
begin
  if not exists (select from pg_trigger where tgrelid = 'pylota.outbox'::regclass and tgname = 'settle') then
    create constraint trigger settle after insert on pylota.outbox deferrable initially deferred
      for each row when (new.place = new.batch) execute function pylota.settle();
    create trigger correct before update of tenant, owner, type, data, event_id on pylota.outbox
      for each row execute function pylota.correct();
    create trigger go_on after delete or update of tenant, owner on pylota.outbox
      for each row when (old.retry_at is not null and old.owner is not null) execute function pylota.go_on();
  end if;
  if not exists (select from pg_trigger where tgrelid = 'pylota.rounds'::regclass and tgname = 'settle_last') then
    create constraint trigger settle_last after insert on pylota.rounds deferrable initially deferred
      for each row execute function pylota.settle();
  end if;
end $$;

-- Who may read the tables is said by grants. Some databases turn this on for each new table: the relay would see no row.
-- Only where it is on, for the change waits for whoever reads the table, such as a relay in its turn.
do $$
declare
  hidden regclass;
begin
  for hidden in select oid from pg_class where relnamespace = 'pylota'::regnamespace and relrowsecurity loop
    execute format('alter table %s disable row level security', hidden);
  end loop;
end $$;

-- include migrations/outbox/add_stamps.sql

-- Lets a relay list the stamps of the copies without reading them all.
do $$
begin
  if to_regclass('pylota.relayed_stamp') is null then create index relayed_stamp on pylota.relayed (stamp); end if;
end $$;
