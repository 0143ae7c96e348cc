-- Functions that decode stored keys and values for `views.sql`. None of them reads a table.

-- One string of a key (`key_bytes.ts`).
create or replace function pylota_store.key_part(part text) returns bytea language sql stable parallel safe as $$
  select '\x02'::bytea || convert_to(part, 'UTF8') || '\x00'::bytea
$$;

create or replace function pylota_store.instant(unix_ms bigint) returns timestamptz language sql immutable parallel safe as $$
  select to_timestamp(unix_ms / 1000.0::float8)
$$;

-- The number that up to 12 characters of a ULID stand for. The first ten are its time in Unix ms.
create or replace function pylota_store.from_base32(letters text) returns bigint
language plpgsql immutable strict parallel safe as $$
declare
  number bigint := 0;
begin
  for i in 1..length(letters) loop
    number := number * 32 + strpos('123456789ABCDEFGHJKMNPQRSTVWXYZ' collate "C", substr(letters, i, 1));
  end loop;
  return number;
end $$;

create or replace function pylota_store.to_base32(number bigint, width int) returns text
language plpgsql immutable strict parallel safe as $$
declare
  letters text := '';
begin
  for i in 0..width - 1 loop
    letters := substr('0123456789ABCDEFGHJKMNPQRSTVWXYZ', (number >> 5 * i & 31)::int + 1, 1) || letters;
  end loop;
  return letters;
end $$;

-- As `firstAttemptId` in `lib/ids.ts`.
create or replace function pylota_store.first_attempt_id(endpoint text, event text) returns text
language plpgsql immutable strict parallel safe as $$
declare
  mask text := encode(sha256(endpoint::bytea), 'hex');
  id text := 'dlv_' || left(event, 10);
begin
  for half in 0..1 loop
    id := id || pylota_store.to_base32(
      pylota_store.from_base32(substr(event, 11 + 8 * half, 8)) # ('x' || substr(mask, 1 + 10 * half, 10))::bit(40)::bigint, 8
    );
  end loop;
  return id;
end $$;

-- The number at an offset, in groups of seven bits with the lowest first, and the offset after it.
create or replace function pylota_store.varint(bytes bytea, pos int) returns bigint[]
language plpgsql immutable strict parallel safe as $$
declare
  number bigint := 0;
begin
  for i in 0..8 loop
    number := number | ((get_byte(bytes, pos + i) & 127)::bigint << 7 * i);
    if get_byte(bytes, pos + i) < 128 then return array[number, pos + i + 1]; end if;
  end loop;
end $$;

-- Parses what `JSON.stringify` wrote. PostgreSQL's text holds no NUL and no lone surrogate, so those become U+FFFD.
create or replace function pylota_store.parse_json(source text) returns jsonb
language plpgsql immutable strict parallel safe as $$
begin
  if strpos(source, '\u') = 0 then return source::jsonb; end if;
  return regexp_replace(replace(source, '\\', '\u005c'), '\\u(0000|d[89a-f]..)', '\\ufffd', 'g')::jsonb;
end $$;

-- A JavaScript string in Latin-1 (`width` 1) or UTF-16LE (2).
create or replace function pylota_store.decode_text(bytes bytea, width int) returns text
language plpgsql immutable strict parallel safe as $$
declare
  escapes text;
begin
  if width = 1 and position('\x00' in bytes) = 0 then return convert_from(bytes, 'LATIN1'); end if;
  escapes := case width
    when 1 then regexp_replace(encode(bytes, 'hex'), '(..)', '\\u00\1', 'g')
    else regexp_replace(encode(bytes, 'hex'), '(..)(..)', '\\u\2\1', 'g')
  end;
  -- The capital letter hides a whole surrogate pair from `parse_json`.
  escapes := regexp_replace(escapes, '\\ud([89ab]..)\\ud([c-f]..)', '\\uD\1\\uD\2', 'g');
  return pylota_store.parse_json('"' || escapes || '"') #>> '{}';
end $$;

-- A stored value that is not bytes (`values.ts`). Rows with an undefined field are in V8's
-- format. There a byte array or a repeated object becomes `{}`, and numbers are exact up to 2^53 and six decimals.
create or replace function pylota_store.decode_value(bytes bytea) returns jsonb
language plpgsql immutable strict parallel safe as $$
declare
  pos int := 3;
  tag text;
  size bigint[];
  bits bigint;
  item jsonb;
  items jsonb := '[]'; -- of the innermost open object or array
  outer_items jsonb[] := '{}';
begin
  if get_byte(bytes, 0) = 74 then return pylota_store.parse_json(convert_from(substr(bytes, 2), 'UTF8')); end if;
  bytes := substr(bytes, 1); -- fetches a TOASTed value once
  loop
    tag := chr(nullif(get_byte(bytes, pos), 0));
    pos := pos + 1;
    continue when tag is null; -- padding
    for i in 1..case when tag in ('$', '@', '\') then 2 else (strpos('"cIUAa{^', tag) > 0)::int end loop
      size := pylota_store.varint(bytes, pos);
      pos := size[2];
    end loop;
    case tag
    when 'o', 'A', 'a' then
      outer_items := outer_items || items;
      items := '[]';
      continue;
    when '{', '$', '@' then
      item := case tag
        when '$' then items
        when '@' then (select jsonb_agg(items -> 2 * i + 1) from generate_series(0, size[1]::int - 1) i)
        else (select jsonb_object_agg(items ->> 2 * i, items -> 2 * i + 1) from generate_series(0, size[1]::int - 1) i)
      end;
      item := coalesce(item, case tag when '@' then '[]' else '{}' end::jsonb);
      items := outer_items[cardinality(outer_items)];
      outer_items := outer_items[:cardinality(outer_items) - 1];
    when '"', 'c' then
      item := to_jsonb(pylota_store.decode_text(substr(bytes, pos + 1, size[1]::int), 1 + (tag = 'c')::int));
      pos := pos + size[1];
    when '\' then
      item := '{}';
      pos := pos + size[1];
    when 'N' then
      bits := 0;
      for i in 0..7 loop bits := bits | (get_byte(bytes, pos + i)::bigint << 8 * i); end loop;
      item := to_jsonb(trim_scale(round(
        sign(bits::numeric) * ((bits & 4503599627370495) + 4503599627370496)::numeric(40, 20)
          / 2::numeric ^ greatest(1075 - (bits >> 52 & 2047), 0), 6
      )));
      pos := pos + 8;
    when 'I' then item := to_jsonb((size[1] >> 1) # -(size[1] & 1));
    when 'U' then item := to_jsonb(size[1]);
    when 'T', 'F' then item := to_jsonb(tag = 'T');
    when '0', '_', '-' then item := 'null';
    when '^' then item := '{}';
    end case;
    if cardinality(outer_items) = 0 then return item; end if;
    items := items || jsonb_build_array(item);
  end loop;
end $$;

-- The header of an event's row (`events/event_row.ts`). `id` and `at_ms` are null where they follow from the key.
create or replace function pylota_store.decode_event(
  bytes bytea, out id text, out tenant text, out identity text, out partner text, out type text, out kind text,
  out owner text, out seq bigint, out at_ms bigint, out channels text[], out erased boolean
) language plpgsql immutable strict parallel safe as $$
declare
  head bytea := substr(bytes, 2, 7900); -- the rest of a TOASTed payload is not fetched
  flags int := get_byte(head, 2);
  pos int := 4;
  form int; -- 0 absent, 1 an id without its prefix, 2 a text, 3 a number
  size bigint[];
  width int;
  fields text[];
  object jsonb;
begin
  if substr(bytes, 1, 1) <> 'B' then
    object := pylota_store.decode_value(bytes);
    select r.*, r.body is null into id, tenant, identity, partner, type, kind, owner, seq, at_ms, object, erased
      from jsonb_to_record(object) as r (
        id text, tenant text, identity text, partner text, type text, kind text, owner text, seq bigint, at bigint, body jsonb
      );
    return;
  end if;
  for i in 1..9 loop
    form := case i
      when 5 then 2
      when 6 then 2 * (flags & 8 = 0)::int
      when 7 then 3
      when 8 then 3 * (flags >> 4 & 1)
      when 9 then 2 * (flags >> 6 & 1)
      else get_byte(head, 1) >> 2 * (i - 1) & 3
    end;
    if form = 1 then
      fields[i] := ('{evt_, ten_, idn_, ptn_}'::text[])[i] || convert_from(substr(head, pos + 1, 26), 'LATIN1');
      pos := pos + 26;
    elsif form > 1 then
      size := pylota_store.varint(head, pos);
      pos := size[2];
      if form = 3 then
        fields[i] := size[1];
      else
        width := 1 + size[1] % 2;
        fields[i] := pylota_store.decode_text(substr(head, pos + 1, size[1]::int / 2 * width), width);
        pos := pos + size[1] / 2 * width;
      end if;
    end if;
  end loop;
  id := fields[1];
  tenant := fields[2];
  identity := fields[3];
  partner := fields[4];
  type := fields[5];
  owner := coalesce(fields[6], identity);
  seq := nullif(fields[7], '0');
  at_ms := fields[8];
  channels := string_to_array(fields[9], ',');
  kind := ('{mailbox, domain, job, custom, platform, source}'::text[])[(flags & 7) + 1];
  erased := get_byte(head, 3) = 0;
end $$;

-- The attempts in a row of the family `attempt`, in the shape of `attemptRow` (`rows/attempts.ts`).
create or replace function pylota_store.decode_attempts(endpoint text, place text, bytes bytea) returns setof jsonb
language plpgsql immutable strict parallel safe rows 1 as $$
declare
  stored jsonb := pylota_store.decode_value(bytes);
  events text;
  ends text;
  event text;
  id text;
begin
  if jsonb_typeof(stored) = 'object' then return next stored; end if;
  if right(place, 1) <> '+' then return; end if; -- marks and pointers hold no attempt
  stored := pylota_store.parse_json(stored #>> '{}');
  events := stored ->> 'events';
  ends := stored ->> 'ends';
  for i in 0..length(coalesce(ends, events)) / 17 - 1 loop
    if ends is null then
      event := substr(place, 5, 9) || substr(events, 17 * i + 1, 17);
      id := pylota_store.first_attempt_id(endpoint, event);
    else
      event := substr(events, 26 * i + 1, 26);
      id := left(place, 13) || substr(ends, 17 * i + 1, 17);
    end if;
    return next jsonb_build_object(
      'id', id, 'attempt', 1, 'status', 'succeeded',
      'event_id', coalesce(pylota_store.in_column(stored -> 'ids', i), 'evt_' || event),
      'event_type', pylota_store.in_column(stored -> 'types', i),
      'tenant_id', pylota_store.in_column(stored -> 'tenants', i),
      'http_status', pylota_store.in_column(stored -> 'http', i),
      'duration_ms', pylota_store.in_column(stored -> 'took', i),
      'created_at', pylota_store.from_base32(substr(id, 5, 10)) + pylota_store.in_column(stored -> 'lags', i)::bigint
    );
  end loop;
end $$;

-- A column of a block has one value for each entry, or one for all (`events/blocks.ts`).
create or replace function pylota_store.in_column(entries jsonb, i int) returns text language sql immutable parallel safe as $$
  select entries ->> i % jsonb_array_length(entries)
$$;
