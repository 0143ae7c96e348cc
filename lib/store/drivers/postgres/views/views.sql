-- Read-only views of events and attempts (`docs/reference/postgres-views.md`).
--
-- Both read the table hour by hour, by the time in its keys. So a condition on `hour` reads only those hours, with no
-- index beyond the primary key. Each `offset 0` keeps a caller's conditions out of its subquery: no function of the
-- caller ever sees a row of another family.

-- The hours from the first to the last key, whose ULIDs follow `prefix`. Each has its range of keys.
create or replace function pylota_store.hours_of(prefix bytea, first_key bytea, last_key bytea)
returns table (hour timestamptz, start_key bytea, end_key bytea) language sql stable parallel safe as $$
  select pylota_store.instant(n * 3600000),
    prefix || pylota_store.to_base32(n * 3600000, 10)::bytea,
    prefix || pylota_store.to_base32((n + 1) * 3600000, 10)::bytea
  from generate_series( -- a mark has only nine characters
    pylota_store.from_base32(encode(substr(first_key, length(prefix) + 1, 9), 'escape')) * 32 / 3600000,
    pylota_store.from_base32(encode(substr(last_key, length(prefix) + 1, 9), 'escape')) * 32 / 3600000
  ) n
$$;

create or replace view pylota_store.events as
select
  coalesce(e.id, 'evt_' || r.ulid) as id,
  coalesce((
    select pylota_store.decode_value(value) #>> '{}' from only pylota_store.rows
      where key = '\002ev_given\000'::bytea || pylota_store.key_part(r.ulid)
  ), case when e.id not in ('evt_' || r.ulid, 'msg_0' || r.ulid) then e.id end) as event_id,
  e.tenant as tenant_id, e.partner as partner_id, e.identity as identity_id, e.type,
  e.kind as owner_kind, nullif(e.owner, '') as owner_id, e.seq as sequence, e.channels, e.erased,
  -- As `history/progress.ts` and `overallStatus`, over the deliveries that have a recorded result.
  (
    select d.status
    from (values (e.tenant), (e.partner), ('platform')) scopes (name),
      lateral (select '\002endpoint_of\000'::bytea || pylota_store.key_part(scopes.name) as prefix) scope,
      lateral (
        select substr(key, length(scope.prefix) + 1) as part from only pylota_store.rows
          where key > scope.prefix and key < scope.prefix || '\xff'::bytea order by key offset 0
      ) endpoint,
      lateral (
        select '\002attempt\000'::bytea || endpoint.part as attempts, (
          select pylota_store.decode_value(value) from only pylota_store.rows
            where key = '\002pair\000'::bytea || endpoint.part || pylota_store.key_part(r.ulid)
        ) as state offset 0
      ) s,
      lateral (
        select case when s.state ->> 'status' in ('failed', 'dead') then (
          select pylota_store.decode_value(value) from only pylota_store.rows
            where key = s.attempts || pylota_store.key_part(s.state -> 'ids' ->> -1)
        ) end as attempt offset 0
      ) latest,
      lateral (
        select case
          when (
            select true from only pylota_store.rows
              where key = '\002missed\000'::bytea || endpoint.part || pylota_store.key_part(r.ulid)
          ) then 'missed'
          -- A first attempt that succeeded has no state. A row among those of the event's 32 ms names the event.
          when s.state ->> 'status' is null then (
            select 'succeeded' from only pylota_store.rows
              where key > s.attempts || ('\002dlv_' || left(r.ulid, 9))::bytea
                and key < s.attempts || ('\002dlv_' || left(r.ulid, 9) || '~')::bytea
                and position(right(r.ulid, 17)::bytea in value) > 0
              order by key limit 1
          )
          when s.state -> 'attempt' < s.state -> 'first' or latest.attempt ->> 'next_attempt_at' is not null then (
            select case pylota_store.decode_value(value) ->> 'enabled' when 'true' then 'retrying' else 'failed' end
              from only pylota_store.rows where key = '\002endpoint\000'::bytea || endpoint.part
          )
          when latest.attempt ->> 'error' = 'cancelled' then 'cancelled'
          else replace(s.state ->> 'status', 'dead', 'failed')
        end as status offset 0
      ) d
    order by array_position('{failed, missed, retrying, succeeded, cancelled, skipped}', d.status) limit 1
  ) as status,
  pylota_store.instant(coalesce(e.at_ms, pylota_store.from_base32(left(r.ulid, 10)))) as occurred_at,
  h.hour,
  (
    select pylota_store.decode_value(value) ->> 'external_id' from only pylota_store.rows
      where key = '\002tenant\000'::bytea || pylota_store.key_part(e.tenant)
  ) as tenant_external_id
from (
    select
      (select key from only pylota_store.rows where key > '\002ev\000' and key < '\002ev\001' order by key limit 1),
      (select key from only pylota_store.rows where key > '\002ev\000' and key < '\002ev\001' order by key desc limit 1)
    offset 0
  ) ends (first_key, last_key),
  pylota_store.hours_of('\002ev\000\002', ends.first_key, ends.last_key) h,
  lateral (
    select encode(substr(key, 6, 26), 'escape') as ulid, value from only pylota_store.rows
      where key >= h.start_key and key < h.end_key order by key offset 0
  ) r,
  pylota_store.decode_event(r.value) e
where (
  select true from only pylota_store.rows where key = '\002tenant_deletion\000'::bytea || pylota_store.key_part(e.tenant)
) is null;

create or replace view pylota_store.attempts as
-- The first key of each endpoint that has attempts, also of a deleted one. Its first 41 bytes end with the endpoint.
with recursive firsts (first_key) as (
  (select key from only pylota_store.rows where key > '\002attempt\000' and key < '\002attempt\001' order by key limit 1)
  union all
  select following.key from firsts, lateral (
    select key from only pylota_store.rows
      where key > substr(first_key, 1, 41) || '\xff'::bytea and key < '\002attempt\001' order by key limit 1
  ) following
)
select
  a ->> 'id' as id, endpoint.id as webhook_id, a ->> 'event_id' as event_id, a ->> 'tenant_id' as tenant_id,
  a ->> 'event_type' as event_type, (a ->> 'attempt')::int as attempt, a ->> 'status' as status,
  (a ->> 'http_status')::int as http_status, a ->> 'error' as error, a ->> 'cause' as cause,
  (a ->> 'duration_ms')::int as duration_ms,
  pylota_store.instant((a ->> 'next_attempt_at')::bigint) as next_attempt_at,
  pylota_store.instant((a ->> 'created_at')::bigint) as created_at,
  h.hour,
  (
    select pylota_store.decode_value(value) ->> 'external_id' from only pylota_store.rows
      where key = '\002tenant\000'::bytea || pylota_store.key_part(a ->> 'tenant_id')
  ) as tenant_external_id
from (
    select encode(substr(first_key, 11, 30), 'escape') as id, first_key, (
      select key from only pylota_store.rows
        where key >= first_key and key < substr(first_key, 1, 41) || '\xff'::bytea order by key desc limit 1
    ) as last_key from firsts offset 0
  ) endpoint,
  pylota_store.hours_of(substr(endpoint.first_key, 1, 46), endpoint.first_key, endpoint.last_key) h,
  lateral (
    select encode(substr(key, 43, length(key) - 43), 'escape') as place, value from only pylota_store.rows
      where key >= h.start_key and key < h.end_key order by key offset 0
  ) r,
  pylota_store.decode_attempts(endpoint.id, r.place, r.value) a;
