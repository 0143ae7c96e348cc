/**
 * URLs, and what connecting with each gives. psql gives the same unless `psql` says otherwise.
 *
 * In a URL, DB, STANDBY and CLOSED are a host and its port, PORT is DB's port, SOCKETS its socket's folder and FILES
 * the folder of `certificates.ts`. REMOTE is DB under a name that is not loopback's.
 * A session reads `user transport [standby] [application name]`.
 */
export interface Case {
  url: string;
  /** The session, or our error's words. */
  gives: string | RegExp;
  /** A deliberate difference: psql's session, or null if it refuses. */
  psql?: string | null;
  /** The first version of psql that knows the URL's parameters. */
  since?: number;
}

const APP = "app:hunter2@DB/postgres", PINNED = "sslrootcert=FILES/root.crt";
const FULL = `${APP}?sslmode=verify-full&${PINNED}`, PLAIN = "sslmode=disable";
const CERTIFIED = `certified@DB/postgres?sslmode=verify-full&${PINNED}&sslcert=FILES/client.crt`;
const NOT_SIGNED = /not trusted.*Only .*root\.crt is trusted/;

/** As each role's password is set. SASLprep changes the first three, and the server refuses to for the others. */
export const PASSWORDS: Record<string, string> = {
  soft_hyphen: "a\u00adb",
  full_width: "ｐａｓｓ\u00a0wörd",
  zero_width: "a\u200bb",
  emoji: "m²😀",
  newer_letter: "m²\u0221",
  both_directions: "²\u05d0a",
};

const PLACES: Case[] = [
  { url: "app:hunter2@/postgres?host=SOCKETS&port=PORT", gives: "app socket" },
  { url: "app:hunter2@ENCODED_SOCKETS:PORT/postgres", gives: "app socket" },
  { url: `${APP}?host=SOCKETS&sslmode=require`, gives: "app socket" },
  { url: "/?host=SOCKETS&port=PORT&user=app&password=hunter2&dbname=postgres", gives: "app socket" },
  { url: "app:wrong@/postgres?host=SOCKETS&port=PORT", gives: /password authentication failed/ },
  { url: `app:hunter2@db.example.com:PORT/postgres?hostaddr=127.0.0.1&${PLAIN}`, gives: "app plain" },
  { url: `${APP}?${PLAIN}&application_name=a+b%20c`, gives: "app plain a+b c" },
  { url: `${APP}?${PLAIN}&options=-c%20work_mem%3D1MB&keepalives=1&gssencmode=disable`, gives: "app plain" },
  {
    url: `${APP}?${PLAIN}&supa=base-pooler.x&pgbouncer=true&connection_limit=1`,
    gives: "app plain",
    psql: null,
  },
  { url: `latin1:caf%E9@DB/postgres?${PLAIN}`, gives: "latin1 plain" },
  ...Object.entries(PASSWORDS).map(([user, password]) => ({
    url: `${user}:${encodeURIComponent(password)}@DB/postgres?${PLAIN}`,
    gives: `${user} plain`,
  })),
];

const among = (servers: string, kind: string, gives: Case["gives"]): Case => ({
  url: `app:hunter2@${servers}/postgres?${PLAIN}&target_session_attrs=${kind}`,
  gives,
});

const SEVERAL_SERVERS: Case[] = [
  among("CLOSED,STANDBY,DB", "any", "app plain standby"),
  among("CLOSED,STANDBY,DB", "read-write", "app plain"),
  among("STANDBY,DB", "primary", "app plain"),
  among("DB,STANDBY", "read-only", "app plain standby"),
  among("DB,STANDBY", "standby", "app plain standby"),
  among("DB,STANDBY", "prefer-standby", "app plain standby"),
  among("CLOSED,DB", "prefer-standby", "app plain"),
  among("DB", "standby", /does not fit the URL's target_session_attrs=standby/),
  among("STANDBY,CLOSED", "read-write", /:\d+: it is a standby; 127\.0\.0\.1:\d+: .*refused/i),
  { url: `reader@DB/postgres?${PLAIN}&target_session_attrs=read-write`, gives: /sessions are read-only/ },
  { url: `reader@DB/postgres?${PLAIN}&target_session_attrs=primary`, gives: "reader plain" },
  { url: `app:hunter2@STANDBY,DB/postgres?${PLAIN}`, gives: "app plain", psql: "app plain standby" },
  { url: `app:wrong@DB,CLOSED/postgres?${PLAIN}`, gives: /authentication failed for user "app"$/ },
];

const ENCRYPTION: Case[] = [
  { url: FULL, gives: "app tls" },
  { url: `${APP}?${PLAIN}&sslmode=verify-full&${PINNED}`, gives: "app tls" },
  { url: `${APP}?ssl=true&${PINNED}`, gives: "app tls" },
  { url: APP, gives: "app plain", psql: "app tls" },
  { url: "tls_only:hunter2@DB/postgres", gives: "tls_only tls" },
  { url: `tls_only:hunter2@DB/postgres?${PLAIN}`, gives: /pg_hba\.conf/ },
  { url: `${APP}?sslmode=require`, gives: /not trusted.*sslrootcert=FILE.*no-verify/, psql: "app tls" },
  { url: `${APP}?sslmode=no-verify`, gives: "app tls", psql: null },
  { url: `${APP}?sslmode=verify-ca`, gives: /without sslrootcert/ },
  { url: `${APP}?sslrootcert=system`, gives: /not trusted/, since: 16 },
  { url: `${APP}?sslmode=verify-ca&sslrootcert=FILES/lookalike.crt`, gives: /not trusted/ },
  { url: `${APP}?sslmode=verify-ca&sslrootcert=FILES/request.crt`, gives: /holds no certificate/ },
  {
    url: `${APP}?sslmode=verify-ca&sslrootcert=FILES/utf16.crt`,
    gives: /encoding may be UTF-16/,
    psql: null,
  },
  { url: `${FULL}&host=db.example.com&hostaddr=127.0.0.1`, gives: /Give a host that it names/ },
  { url: `${FULL}&ssl_min_protocol_version=TLSv1.3`, gives: "app tls" },
  { url: `${CERTIFIED}&sslkey=FILES/client.key`, gives: "certified tls" },
  { url: `${CERTIFIED}&sslkey=FILES/locked.key&sslpassword=hunter2`, gives: "certified tls" },
  { url: `${CERTIFIED}&sslkey=FILES/locked.key&sslpassword=hunter22`, gives: /cannot be decrypted/ },
  { url: `${CERTIFIED}&sslkey=FILES/root.key`, gives: /does not belong to the certificate/ },
  {
    url: `${CERTIFIED}&sslcert=FILES/self_signed.crt&sslkey=FILES/self_signed.key`,
    gives: /refuses the TLS connection \(alert.*unknown ?ca\).*ssl_ca_file/i,
  },
  { url: CERTIFIED, gives: /no sslkey/ },
];

const BOUND = `DB/postgres?${PINNED}&channel_binding=require`;

const LOGINS: Case[] = [
  { url: `app:hunter2@${BOUND}`, gives: "app tls" },
  { url: `${APP}?channel_binding=require`, gives: "app tls" },
  { url: `${FULL}&channel_binding=prefer`, gives: "app tls" },
  { url: `clear:hunter2@${BOUND}`, gives: /in clear text, which the URL's channel_binding=require/ },
  { url: `hashed:hunter2@${BOUND}`, gives: /an MD5 password, which the URL's channel_binding=require/ },
  { url: `reader@${BOUND}`, gives: /asks for no password/ },
  { url: `${APP}?channel_binding=require&host=SOCKETS`, gives: /a Unix socket has none/ },
  { url: "app:hunter2@STANDBY/postgres?channel_binding=require", gives: /has no TLS/ },
  { url: `clear:hunter2@DB/postgres?${PLAIN}`, gives: "clear plain" },
  { url: `${FULL}&require_auth=scram-sha-256`, gives: "app tls", since: 16 },
  {
    url: "hashed:hunter2@DB/postgres?sslmode=disable&require_auth=!password",
    gives: "hashed plain",
    since: 16,
  },
  {
    url: "clear:hunter2@DB/postgres?require_auth=!password",
    gives: /require_auth does not allow/,
    since: 16,
  },
  { url: "reader@DB/postgres?require_auth=md5,password", gives: /asks for no password/, since: 16 },
];

/** By the server's certificate. */
export const CASES: Record<string, Case[]> = {
  ordinary: [...PLACES, ...SEVERAL_SERVERS, ...ENCRYPTION, ...LOGINS],
  self_signed: [
    { url: `${APP}?sslmode=verify-full&sslrootcert=FILES/self_signed.crt`, gives: "app tls" },
    { url: FULL, gives: NOT_SIGNED },
    { url: `${APP}?sslmode=no-verify&channel_binding=require`, gives: "app tls", psql: null },
  ],
  ed25519: [
    {
      url: `${APP}?sslmode=verify-full&sslrootcert=FILES/ed25519.crt&channel_binding=disable`,
      gives: "app tls",
    },
    { url: `${APP}?sslmode=no-verify`, gives: "app tls", psql: null },
  ],
  v1: [
    { url: `${FULL}&channel_binding=require`, gives: "app tls" },
    { url: `${APP}?sslmode=no-verify`, gives: "app tls", psql: null },
  ],
  v1_chained: [{ url: FULL, gives: "app tls" }],
  v1_forged: [{ url: FULL, gives: NOT_SIGNED }],
  v1_expired: [{ url: FULL, gives: /expired.*Renew it/ }],
  v1_by_leaf: [{ url: FULL, gives: /not trusted/ }],
  v1_too_deep: [{ url: FULL, gives: /not trusted/ }],
  v1_for_clients: [{ url: FULL, gives: /not trusted/ }],
  v1_by_critical: [{ url: FULL, gives: /critical/ }],
  chained: [{ url: FULL, gives: "app tls" }],
  pss: [{ url: `${APP}?sslmode=verify-full&sslrootcert=FILES/rsa_root.crt`, gives: "app tls" }],
  ca_leaf: [
    { url: "app:hunter2@REMOTE/postgres", gives: /not trusted/, psql: "app tls" },
    { url: `app:hunter2@REMOTE/postgres?sslmode=prefer&${PINNED}`, gives: "app tls" },
    { url: `plain_only:hunter2@REMOTE/postgres?sslmode=prefer&${PINNED}`, gives: "plain_only plain" },
    { url: `plain_only:hunter2@REMOTE/postgres?sslmode=require&${PINNED}`, gives: /pg_hba\.conf/ },
    { url: `${FULL}&host=db.example.com&hostaddr=127.0.0.1`, gives: "app tls" },
    { url: `${FULL}&host=other.example.com&hostaddr=127.0.0.1`, gives: /any name: sslmode=verify-ca/ },
    { url: `${FULL}&host=other.example.com&hostaddr=127.0.0.1&sslmode=verify-ca`, gives: "app tls" },
  ],
};
