/** The URL of a PostgreSQL database. `urls/beside_psql_system_test.ts` connects with such URLs. */
import assert from "node:assert/strict";
import { addressOf, shownAddress, splitUrls } from "../../../lib/postgres/address.ts";

/** Without its scheme, and `user password servers/database`. */
const PLACES: [url: string, meaning: string][] = [
  ["me:p%40ss@db:6543/shop", "me p@ss db:6543/shop"],
  ["", "postgres  localhost:5432/postgres"],
  ["me@db", "me  db:5432/me"],
  ["me:p@ss@db/shop", "me p@ss db:5432/shop"],
  ["me:a?b#c:d+e@db/shop", "me a?b#c:d+e db:5432/shop"],
  ["me:pw@db/a+b%20c#note", "me pw db:5432/a+b c"],
  ["me:pw@db?application_name=a@b", "me pw db:5432/me"],
  ["db:1?user=me@azure&password=a+b#c@d", "me@azure a+b#c@d db:1/me@azure"],
  ["/shop?host=/run/postgresql", "postgres  /run/postgresql/shop"],
  ["me:pw@/shop?host=/cloudsql/a:b:c", "me pw /cloudsql/a:b:c/shop"],
  ["me:pw@%2Frun%2Fpg:5433/shop", "me pw /run/pg:5433/shop"],
  ["me:pw@:5433/shop?host=/run/pg", "me pw /run/pg:5433/shop"],
  ["me@localhost/shop?host=/run/pg", "me  /run/pg/shop"],
  ["a:b@c:1/d?user=e&password=f&host=g&port=2&dbname=h&port=3&", "e f g:3/h"],
  ["me@a:1,[::1]:2,b/shop", "me  a:1,[::1]:2,b:5432/shop"],
  ["me@/shop?host=a,::1&port=7", "me  a:7,[::1]:7/shop"],
  ["me@/shop?hostaddr=192.0.2.1", "me  192.0.2.1:5432/shop"],
  ["me@db/shop\r\n", "me  db:5432/shop"],
];

Deno.test("postgres: a URL names its user, servers and database as in libpq", () => {
  for (const [rest, meaning] of PLACES) {
    const url = `postgresql://${rest}`, { user, password } = addressOf(url);
    assert.equal(`${user} ${password} ${shownAddress(url)}`, meaning, rest);
  }
  assert.deepEqual([...addressOf("postgres://me:caf%E9@db").password], [0x63, 0x61, 0x66, 0xe9]);
});

/** A query, and `use verify authority` of TLS, then what is ignored. */
const QUERIES: [query: string, meaning: string][] = [
  ["", "preferred full null"],
  ["sslmode=require", "required full null"],
  ["sslmode=disable&sslmode=verify-full", "required full null"],
  ["sslmode=no-verify&sslrootcert=ca", "required none null sslrootcert"],
  ["sslrootcert=/a+b/ca.pem", "required full /a+b/ca.pem"],
  ["sslmode=verify-ca&sslrootcert=ca&ssl=true", "required chain ca"],
  ["sslmode=prefer&sslrootcert=system", "required full null"],
  ["ssl=true", "required full null"],
  ["sslmode=disable&ssl=1", "required full null"],
  ["requiressl=1", "required full null"],
  ["ssl=false", "off full null"],
  ["ssl=no-verify", "required none null"],
  ["sslmode=require&ssl=false", "required full null ssl"],
  ["sslmode=require&sslaccept=accept_invalid_certs", "required none null"],
  ["sslmode=verify-full&sslaccept=accept_invalid_certs", "required full null sslaccept"],
  ["sslmode=require&uselibpqcompat=true", "required none null"],
  ["sslmode=require&uselibpqcompat=true&sslrootcert=ca", "required chain ca"],
  ["gssencmode=prefer&sslcrl=&connect_timeout=3", "preferred full null sslcrl"],
  ["supa=x&pgbouncer&supa=y&connect_timeout=0", "preferred full null supa pgbouncer connect_timeout"],
  ["options=-c%20a%3Db&keepalives=1&sslsni=1", "preferred full null options keepalives sslsni"],
  ["options=endpoint=ep-1&password=a+ssl/b+host%3D%3D", "preferred full null options"],
  ["application_name=%3Fsslmode%3Dx&sslrootcert=/host%3Da/ca", "required full /host=a/ca"],
  ["schema=a&pool_timeout=1&constructor=1", "preferred full null schema pool_timeout constructor"],
];

Deno.test("postgres: a URL's parameters are obeyed, or listed as ignored", () => {
  for (const [query, meaning] of QUERIES) {
    const { tls, ignored } = addressOf(`postgres://db/shop?${query}`);
    assert.equal([tls.use, tls.verify, String(tls.authority), ...ignored].join(" "), meaning, query);
  }
  const jdbc = addressOf("postgres://a,b/c?ApplicationName=x&targetServerType=master&connectTimeout=3");
  assert.deepEqual([jdbc.applicationName, jdbc.sessionKind, jdbc.connectMs], ["x", "primary", 3_000]);
});

const REFUSED: [url: string, words: RegExp][] = [
  ["mysql://me:hunter2@db", /must be a URL/],
  ["jdbc:postgresql://db/shop?password=hunter2", /Remove "jdbc:"/],
  ["postgresql+psycopg://me:hunter2@db", /Remove the driver's name, "\+psycopg"/],
  ["host=db password=hunter2", /not a list of keywords/],
  ['"postgres://me:hunter2@db"', /Remove the quotes/],
  ["postgres://me:hunter2@[/x", /must be a URL/],
  ["postgres://me:hunter2/x@db/shop", /percent-encoded/],
  ["postgres://me:12/hunter2@db/shop", /percent-encoded/],
  ["postgres://me:12/x?hunter2=x@db/shop", /percent-encoded/],
  ["postgres://me:a@b/hunter2@db/shop", /percent-encoded/],
  ["postgres://me:hunter2%@db", /percent-encoded/],
  ["postgres://me:hunter2%00@db", /percent-encoded/],
  ["postgres://caf%E9@db", /user that is not UTF-8/],
  ["psql 'postgres://me:hunter2@db'", /Remove "psql"/],
  ...["/shop&sslmode=require", ";ssl=true", "/shop#a?sslmode=require", "?schema=a#b&ssl=true"].map((
    rest,
  ): [string, RegExp] => [`postgres://me:hunter2@db${rest}`, /separate parameters with &/]),
  ...["?application_name=a ", "?sslmode=require;", "/shop ", ";", "/shop\n"].map((
    rest,
  ): [string, RegExp] => [`postgres://db${rest}postgres://me:hunter2@db/b`, /second URL.* with a comma/]),
  ...[
    "application_name=hooks?sslmode=verify-full",
    "connection_limit=1?channel_binding=require",
    "pgbouncer=true;sslmode=require",
    "pgbouncer?sslmode=require",
    "?sslmode=require",
    "schema=a,ssl=true",
    "schema=a%26ssl=true",
    "schema=a\nsslmode=require",
    "schema=a?sslmod=require",
    "schema=a;host=other",
    "options=-c%20x=y",
    "password=hunter2==",
    "options=endpoint=ep-1?ssl=true",
    "password=hunter2?schema=a",
    "sslmode=require?schema=a",
    "schema=a&amp;sslmode=require",
    "schema=a&#38;ssl=true",
    "schema=a\\u0026ssl=true",
  ].map((query): [string, RegExp] => [`postgres://me@db/shop?${query}`, /separate parameters with &/]),
  ["postgres://db:70000", /port that is not a number/],
  ...([
    ["password=a&hunter2", /without "="/],
    ["sslmode=constructor", /sslmode that is none of/],
    ["sslmode=", /sslmode that is none of/],
    ["ssl=hunter2", /ssl that is none of/],
    ["sslmod=require", /Did you mean "sslmode"/],
    ["ssl_mode=require", /Did you mean "sslmode"/],
    ["SSLMode=require", /Did you mean "sslmode"/],
    ["slsmode=require", /Did you mean "sslmode"/],
    ["chanel_binding=require", /Did you mean "channel_binding"/],
    ["pasword=hunter2", /Did you mean "password"/],
    ["sslca=ca.pem", /about security/],
    ["tls=true", /about security/],
    ["sslcrl=list.pem", /"sslcrl", which is not supported/],
    ["requirepeer=postgres", /not supported/],
    ["service=shop", /pg_service\.conf is not read/],
    ["gssencmode=require", /GSSAPI is not supported/],
    ["sslcertmode=require", /not supported/],
    ["sslmode=verify-ca", /without sslrootcert/],
    ["sslmode=verify-ca&sslrootcert=system", /needs sslmode=verify-full/],
    ["sslmode=disable&channel_binding=require", /needs TLS/],
    ["channel_binding=yes", /none of disable, prefer, require/],
    ["require_auth=md5,!password", /require_auth that is no list/],
    ["sslnegotiation=direct", /needs sslmode=require/],
    ["sslkey=k&sslpassword=hunter2", /no sslcert/],
    ["ssl_max_protocol_version=TLSv1.1", /below the minimum/],
    ["host=a,b&port=1,2,3", /3 ports for 2 hosts/],
    ["host=a:1&host=b:2", /host=a,b&port=/],
    ["hostaddr=db", /no IP address/],
  ] as const).map(([query, words]): [string, RegExp] => [`postgres://me@db/shop?${query}`, words]),
];

Deno.test("postgres: a URL that cannot be obeyed is refused by its cause, without its password", () => {
  for (const [url, words] of REFUSED) {
    assert.throws(() => addressOf(url), { name: "AddressError", message: words }, url);
    assert.throws(() => addressOf(url), ({ message }: Error) => !message.includes("hunter2"), url);
  }
});

Deno.test("postgres: a list of URLs is split between them, not between the hosts of one", () => {
  const urls = [
    "postgres://me:a,b@one:1,two:2/shop",
    "postgres://three",
    "postgres:///shop?host=a,b&port=1,2",
    "postgresql://four/shop",
    "nonsense",
  ];
  assert.deepEqual(splitUrls(urls.join(",")), urls);
  assert.deepEqual(splitUrls(" postgres://a , postgres://b,"), ["postgres://a", "postgres://b", ""]);
});
