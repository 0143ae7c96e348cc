-- One commit: all of it is written, or nothing. The arrays have one element for each row, sorted by step and key, so
-- that two commits take their locks in the same order. `commit/parameters.ts` names the steps. An even step is for
-- `rows`, and the next odd one does the same in `queue`.
--
-- The statement that changes a row also checks its version. A row that is only checked stays locked until the end,
-- also an absent one. No statement has a join, so no plan depends on the statistics of a queue.
--
-- Returns the version of the written rows. An expected failure is a result too, which the server does not log:
--    0  a check failed
--   -1  a row that was to be inserted exists
--   -2  a row has a later version than this commit
--   -3  the sequence is not past `highest`
create function pylota_store.commit_steps(
  steps int[], keys bytea[], contents bytea[], expiries int[], versions bigint[], highest bigint
) returns bigint language plpgsql as $$
declare
  written bigint := nextval('pylota_store.versions');
  step int;
  done int := 0; -- the step's rows follow this position
  upto int;
  part bytea[];
  affected int;
begin
  if written <= highest then return -3; end if;
  while done < cardinality(steps) loop
    step := steps[done + 1];
    upto := width_bucket(step, steps);
    -- The most frequent steps come first.
    if step = 5 then -- usually the commit's marker alone
      upto := done + 1;
      update pylota_store.queue set version = written, expires = expiries[upto], value = contents[upto]
        where key = keys[upto] and version = versions[upto];
      if not found then raise sqlstate 'PY409'; end if;
    elsif step = 8 then
      insert into pylota_store.rows select written, expiries[i], keys[i], contents[i]
        from (select generate_series(done + 1, upto) i) positions;
    elsif step = 9 then
      insert into pylota_store.queue select written, expiries[i], keys[i], contents[i]
        from (select generate_series(done + 1, upto) i) positions;
    else
      part := keys[done + 1:upto]; -- `width_bucket` finds a key's position in it
      case step
      when 4 then
        update only pylota_store.rows set version = written,
            expires = expiries[done + width_bucket(key, part)], value = contents[done + width_bucket(key, part)]
          where key = any(part) and version = versions[done + width_bucket(key, part)];
      when 7 then
        delete from pylota_store.queue where key = any(part) and version = versions[done + width_bucket(key, part)];
      when 6 then
        delete from only pylota_store.rows
          where key = any(part) and version = versions[done + width_bucket(key, part)];
      when 0 then
        perform from only pylota_store.rows
          where key = any(part) and version = versions[done + width_bucket(key, part)] for share;
      when 1 then
        perform from pylota_store.queue
          where key = any(part) and version = versions[done + width_bucket(key, part)] for share;
      when 2 then
        insert into pylota_store.rows select written, 0, unnest(part), '';
        delete from only pylota_store.rows where key = any(part);
      when 3 then
        insert into pylota_store.queue select written, 0, unnest(part), '';
        delete from pylota_store.queue where key = any(part);
      when 10 then
        delete from only pylota_store.rows where key = any(part);
      when 11 then
        delete from pylota_store.queue where key = any(part);
      when 12 then
        insert into pylota_store.rows as r select written, expiries[i], keys[i], contents[i]
          from (select generate_series(done + 1, upto) i) positions
          on conflict (key) do update set version = written, expires = excluded.expires, value = excluded.value
          where r.version < written;
      when 13 then
        insert into pylota_store.queue as r select written, expiries[i], keys[i], contents[i]
          from (select generate_series(done + 1, upto) i) positions
          on conflict (key) do update set version = written, expires = excluded.expires, value = excluded.value
          where r.version < written;
      end case;
      get diagnostics affected = row_count;
      if affected < upto - done and step not in (10, 11) then raise sqlstate 'PY409'; end if;
    end if;
    done := upto;
  end loop;
  return written;
exception when sqlstate 'PY409' or unique_violation then
  set local synchronous_commit = off; -- everything was rolled back, so there is nothing to wait for
  if step < 8 then return 0; end if;
  if step > 9 then return -2; end if;
  -- An inserted row has version 0 if it is checked to be absent.
  perform from pylota_store.rows
    where key = any(array(select keys[i] from generate_series(done + 1, upto) i where versions[i] = 0));
  return case when found then 0 else -1 end;
end $$;

-- The commit of a caller that does not know where each row is: the previous release, while the queue
-- moves. It keeps the parameters and errors that it has in `rows.sql`.
create or replace function pylota_store.commit(
  new_keys bytea[], new_values bytea[], new_expires int[],
  next_keys bytea[], next_values bytea[], next_expires int[], next_versions bigint[],
  gone_keys bytea[], gone_versions bigint[],
  set_keys bytea[], set_values bytea[], set_expires int[],
  deleted_keys bytea[], same_keys bytea[], same_versions bigint[], absent_keys bytea[]
) returns bigint language plpgsql as $$
declare
  boundary bytea;
  families bytea[];
  written bigint;
begin
  perform pg_advisory_xact_lock_shared(5796210179); -- excludes `move_queue`
  select moved_before, queue_families::bytea[] into strict boundary, families from pylota_store.release;
  select pylota_store.commit_steps(
    array_agg(step), array_agg(key), array_agg(value), array_agg(expires), array_agg(version), 0
  ) into written from (
    select key, value, expires, version, step + (
      key < boundary and get_byte(key, 0) = 2
        and substr(key, 2, greatest(position('\x00' in key) - 2, 0)) = any(families)
    )::int as step from (
      select 4, unnest(next_keys), unnest(next_values), unnest(next_expires), unnest(next_versions)
      union all select 0, unnest(same_keys), null, null, unnest(same_versions)
      union all select 2, unnest(absent_keys), null, null, null
      union all select 6, unnest(gone_keys), null, null, unnest(gone_versions)
      union all select 8, unnest(new_keys), unnest(new_values), unnest(new_expires), null
      union all select 10, unnest(deleted_keys), null, null, null
      union all select 12, unnest(set_keys), unnest(set_values), unnest(set_expires), null
    ) changes (step, key, value, expires, version) order by 5, 1
  ) sorted;
  if written in (0, -1) then raise sqlstate 'PY409'; end if;
  if written < 0 then raise serialization_failure; end if;
  return written;
end $$;
