-- Gives short-lived rows a table of their own, so that their vacuum does not read the index of all history.
--
-- The table inherits from `rows`. So a query of `rows` still returns every row, and the previous release
-- keeps working (U1). No statement here rewrites or scans `rows`, or blocks its readers and writers.
create table if not exists pylota_store.queue () inherits (pylota_store.rows);
-- Free space keeps a changed row on its page, and vacuum comes after so many dead rows, however long the queue is.
alter table pylota_store.queue add primary key (key), replica identity default, set (
  fillfactor = 90,
  autovacuum_vacuum_scale_factor = 0,
  autovacuum_vacuum_threshold = 5000,
  autovacuum_vacuum_cost_delay = 0,
  autovacuum_analyze_scale_factor = 0.5
);
create index queue_expires on pylota_store.queue (expires) where expires > 0;

-- History is written once. The free space is enough for the next version of an owner's counter.
-- A row stays in the table while two fit a page: TOAST would add 15 % to an event of 10 KB.
alter table pylota_store.rows set (fillfactor = 98, toast_tuple_target = 4000, autovacuum_vacuum_scale_factor = 0.01),
  reset (autovacuum_vacuum_cost_delay);

-- Starting instances read this table, and must not wait long behind a lock request that pg_dump blocks.
set local lock_timeout = 200;
-- A row is in `queue` if its key begins with one of `queue_families` and sorts before `moved_before`.
alter table pylota_store.release
  add revision int not null default 0,
  add moved_before bytea not null default '', -- '\xff' once the move is complete
  add queue_families text[] not null default '{
    job, job_wake, parked, superseded, ev_pending, line, place, lines_revision, catch_up, recovering, recovery_page,
    health, last_request, instance, witness, outbox, outbox_receipts, usage, backlog_sample, retention, search_state,
    repair, repair_fence, repair_recheck, alert_queue, notify_due
  }',
  replica identity full;

do $$
declare
  granted record;
begin
  for granted in select (aclexplode(relacl)).* from pg_class where oid = 'pylota_store.rows'::regclass loop
    execute format('grant %s on pylota_store.queue to %s', granted.privilege_type,
      case granted.grantee when 0 then 'public' else granted.grantee::regrole::text end);
  end loop;
end $$;

-- Moves up to `batch` rows into `queue`, with their versions. Commits wait meanwhile, so each key has one place at
-- any time. Returns false if another transaction is in the way.
create function pylota_store.move_queue(batch int) returns boolean language plpgsql set lock_timeout = 200 as $$
declare
  layout pylota_store.release;
  family bytea;
  first_key bytea;
  end_key bytea;
begin
  perform pg_advisory_xact_lock(5796210179);
  select * into strict layout from pylota_store.release;
  -- A commit that began before this script ran does not take that lock.
  if layout.moved_before = '' and exists (
    select from pg_locks l join pg_database d on d.oid = l.database and d.datname = current_database()
      where l.relation = 'pylota_store.rows'::regclass and l.mode in ('RowShareLock', 'RowExclusiveLock')
  ) then
    return false;
  end if;
  for family in select '\x02' || name::bytea from unnest(layout.queue_families) name order by 1 loop
    first_key := greatest(layout.moved_before, family || '\x00');
    end_key := coalesce((
      select key from only pylota_store.rows where key >= first_key and key < family || '\x01'
        order by key offset batch limit 1
    ), family || '\x01');
    with moved as (delete from only pylota_store.rows where key >= first_key and key < end_key returning *)
      insert into pylota_store.queue select * from moved;
    if found then
      update pylota_store.release set moved_before = end_key;
      return true;
    end if;
  end loop;
  update pylota_store.release set moved_before = '\xff';
  return true;
exception when lock_not_available then
  return false;
end $$;
