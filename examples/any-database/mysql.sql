create table webhook_outbox (
  id bigint auto_increment primary key,
  event_id char(36) not null default (uuid()) unique,
  tenant varchar(255) not null,
  owner varchar(255),
  type varchar(255) not null,
  data longtext not null check (json_valid(data)),
  -- The relay sets these when the service rejects the event. retry_at is in Unix seconds.
  -- The row with retry_at = -1 is no event: its owner is the service that the relay sends to.
  rejections int not null default 0,
  retry_at bigint not null default 0,
  error text,
  index webhook_outbox_due (retry_at, id)
) engine = InnoDB, charset = utf8mb4;
