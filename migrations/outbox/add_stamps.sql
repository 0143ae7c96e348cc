-- Up to version 6, rows had no stamp. Those that are there now get this database's, without a server's start.
--
-- A new column needs an exclusive lock until the commit, so this step comes last. While the lock is asked for, calls of
-- `emit` queue behind it. So each try is short, and ends before PostgreSQL would look for a deadlock.
do $$
declare
  unstamped constant regclass[] := array(
    select name from unnest(array['pylota.outbox', 'pylota.relayed']::regclass[]) name
      where not exists (select from pg_attribute where attrelid = name and attname = 'stamp')
  );
  timeout constant text := current_setting('lock_timeout');
  deadline constant timestamptz := clock_timestamp() + interval '60 s';
  wait_ms int := 25;
  stamp text := split_part(pylota.stamp(), '.', 1) || '.0';
  target regclass;
begin
  if cardinality(unstamped) = 0 then return; end if;
  loop
    begin
      perform set_config('lock_timeout', wait_ms::text, true);
      lock table pylota.outbox, pylota.relayed;
      exit;
    exception when lock_not_available or deadlock_detected then
      if clock_timestamp() > deadline then
        raise lock_not_available using
          message = 'Cannot upgrade the outbox: other transactions have kept it in use for a minute.',
          hint = 'Try again when no dump is running, and no transaction that has emitted stays open.';
      end if;
    end;
    perform pg_sleep(wait_ms * 4 / 1000.0);
    wait_ms := least(wait_ms + 25, 400);
  end loop;
  perform set_config('lock_timeout', timeout, true);
  -- Version 6 showed by a further row in `pylota.ids` that a dump was loaded into these tables.
  if (select ids from pylota.service) < (select count(*) from pylota.ids) then stamp := 'unknown'; end if;
  foreach target in array unstamped loop
    execute format('alter table %s add stamp text collate "C" not null default %L', target, stamp);
    execute format($default$alter table %s alter stamp set default
      case when starts_with(current_setting('search_path'), 'pg_catalog') then pylota.stamp() else 'unknown' end
    $default$, target);
  end loop;
end $$;
