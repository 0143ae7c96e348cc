create table webhook_outbox (
  id integer primary key autoincrement,
  event_id text not null default (lower(hex(randomblob(16)))) unique,
  tenant text not null,
  owner text,
  type text not null,
  data text not null check (json_valid(data)),
  -- The relay sets these when the service rejects the event. retry_at is in Unix seconds.
  -- The row with retry_at = -1 is no event: its owner is the service that the relay sends to.
  rejections integer not null default 0,
  retry_at integer not null default 0,
  error text
) strict;
create index webhook_outbox_due on webhook_outbox (retry_at, id);
