create table orders (
  id integer primary key,
  customer text not null,
  amount numeric(10, 2) not null,
  state text not null
);
