/** Why a PostgreSQL database cannot be worked with: a code, what is wrong in words, and what to do. */
import { AddressError, TlsError } from "./address.ts";
import { ConnectionEnded, PgError, ProtocolError } from "./connection.ts";
import { NotStandby } from "./login/failover.ts";
import { proxyFaultOf } from "./proxy_faults.ts";

interface Words {
  /** Follows the name of the database: "db.example.com:5432/shop accepts no connection". */
  what: string;
  fix: string;
}

export const PG_FAULTS = {
  connection_refused: {
    what: "accepts no connection",
    fix: "Start the server, or correct the host and the port of the URL.",
  },
  host_unknown: { what: "has a host name that does not resolve", fix: "Correct the host of the URL." },
  timed_out: {
    what: "does not respond",
    fix: "See that the server runs, and that its firewall lets this machine in.",
  },
  not_postgres: {
    what: "does not speak PostgreSQL's protocol",
    fix: "Correct the host and the port of the URL. If they are right, look at the proxy in between.",
  },
  log_in_refused: {
    what: "refuses the log-in",
    fix:
      "Correct the user and the password of the URL. Special characters of a password are percent-encoded.",
  },
  login_blocked: {
    what: "blocks logins from this machine",
    fix:
      "Check the provider's list of allowed IP addresses, and stop any client that uses an old password. A block " +
      "after failed logins ends by itself.",
  },
  not_trusted: {
    what: "has no encrypted connection that can be trusted",
    fix:
      "See that the server has TLS, that its certificate is not over, and that sslrootcert in the URL names a " +
      "file with its authority.",
  },
  no_database: { what: "is not there", fix: "Correct the database's name at the end of the URL." },
  disk_full: {
    what: "has no space left on its server's disk",
    fix: "Free space there. The service then recovers by itself.",
  },
  no_connection_left: {
    what: "lets no more connections in",
    fix: "Close unused ones, or raise the server's max_connections or the role's limit.",
  },
  not_ready: { what: "starts or stops", fix: "Wait. If it persists, check the server's log." },
  no_server: {
    what: "cannot be reached by its connection pooler",
    fix: "Start the server. If it runs, look at the pooler's log.",
  },
  unavailable: {
    what: "is unavailable",
    fix:
      "Wait. If it persists, check the server's log, or the provider's console for a paused project or a quota.",
  },
  sequence_denied: {
    what: "does not let the role advance the sequence pylota_store.versions",
    fix: "As the sequence's owner run: grant usage, update on sequence pylota_store.versions to ROLE;",
  },
  not_installed: {
    what: "has no outbox, or only a part of one",
    fix: "Install it: pylota-webhooks outbox install --postgres URL --application ROLE --relay ROLE",
  },
  older_outbox: {
    what: "has an outbox that must be upgraded",
    fix: "As the role that installed it, run: pylota-webhooks outbox install --postgres URL. " +
      "Applications can keep emitting. Their events wait until then, and the relay resumes by itself.",
  },
  newer_outbox: {
    what: "has the outbox of a newer release",
    fix:
      "Upgrade the service and pylota-webhooks to the release that installed it. Its events wait until then.",
  },
  permission_denied: {
    what: "does not grant the role what it needs",
    fix:
      "Grant it, as a role that owns the schema: pylota-webhooks outbox install --postgres URL --relay ROLE",
  },
  other_service: {
    what: "belongs to another service",
    fix:
      "A service is known by its PM_HASH_KEY: if this one has relayed the database before, set the key that it had then. " +
      "Otherwise leave the database out of this service's PM_OUTBOX. Or shall this one have its events? Then leave it out of the other's, " +
      "and say: pylota-webhooks outbox release --postgres URL. In a copy of the database, add --discard.",
  },
  looks_like_copy: {
    what: "looks like a copy of another service's database",
    fix:
      "If it is a copy, as in staging, discard the events that came with it: pylota-webhooks outbox release --discard --postgres URL. " +
      "If it is the other service's own database, correct PM_OUTBOX. If this service should send those events, release it with --keep instead.",
  },
  locked: {
    what: "has rows or a table that an open transaction keeps locked",
    fix:
      "Find it: select pid, xact_start, query from pg_stat_activity where state = 'idle in transaction'. " +
      "End it: select pg_terminate_backend(PID). The service then recovers by itself.",
  },
  read_only: {
    what: "takes no writes: it is a standby, or was set to read-only",
    fix:
      "Give the URL of the primary server, or list all servers in it with target_session_attrs=read-write. " +
      "On a primary, check default_transaction_read_only, which providers turn on when the disk is nearly full.",
  },
  not_standby: {
    what: "is a primary, and the URL asks for a standby",
    fix:
      "Remove target_session_attrs (or targetServerType) from the URL, or set it to read-write: the service writes.",
  },
  connection_lost: { what: "cut the connection", fix: "If it happens again, look at the server's log." },
  database_error: { what: "reports an error", fix: "Look at the server's log." },
} as const satisfies Record<string, Words>;

export type PgFault = keyof typeof PG_FAULTS;

/** The outbox in the database gives its events to another service. */
export class OtherService extends Error {
  override name = "OtherService";
  constructor(service: string) {
    super(`its events go to the service ${service}`);
  }
}

/** The outbox looks like a copy of one that another service relays, or holds foreign rows. Its message gives the reason. */
export class CopiedOutbox extends Error {
  override name = "CopiedOutbox";
}

/** The outbox in the database needs the relay of a newer release. */
export class NewerOutbox extends Error {
  override name = "NewerOutbox";
  constructor(version: number, known: number) {
    super(`its SQL is version ${version}, and this release knows versions up to ${known}`);
  }
}

/** The outbox in the database is older than that of the previous release. */
export class OlderOutbox extends Error {
  override name = "OlderOutbox";
  constructor(version: number, oldest: number) {
    super(`its SQL is version ${version}, and this release needs version ${oldest} or later`);
  }
}

/** By SQLSTATE, or by its class: the first two characters. */
const OF_STATE: Record<string, PgFault> = {
  "28": "log_in_refused",
  "3D": "no_database",
  "53": "not_ready",
  "57": "not_ready",
  "53100": "disk_full",
  "53300": "no_connection_left",
  "55P03": "locked",
  "57014": "database_error", // it took too long, or somebody cancelled it
  "57P05": "database_error", // a frozen relay has lost its lease, as with 25P03
  "25006": "read_only",
  "3F000": "not_installed",
  "42P01": "not_installed",
  "42883": "not_installed",
  "42P10": "not_installed", // a restore has not created the keys yet
  "42501": "permission_denied",
};

/** @param error what `Connection` threw */
export function pgFaultOf(error: unknown): PgFault {
  if (error instanceof OtherService) return "other_service";
  if (error instanceof CopiedOutbox) return "looks_like_copy";
  if (error instanceof NewerOutbox) return "newer_outbox";
  if (error instanceof OlderOutbox) return "older_outbox";
  if (error instanceof NotStandby) return "not_standby";
  if (error instanceof PgError) {
    const fault = proxyFaultOf(error) ?? OF_STATE[error.code] ?? OF_STATE[error.code.slice(0, 2)];
    // The message names the sequence in every language.
    if (fault === "permission_denied" && /\bversions\b/.test(error.message)) return "sequence_denied";
    return fault ?? "database_error";
  }
  if (error instanceof ProtocolError) return "not_postgres";
  if (error instanceof TlsError) return "not_trusted";
  if (error instanceof AddressError) return "log_in_refused";
  const code = (error as { code?: unknown } | null)?.code;
  if (code === "ECONNREFUSED") return "connection_refused";
  if (code === "ENOENT") return "connection_refused"; // a socket that is not there
  if (code === "ETIMEDOUT") return "timed_out";
  if (error instanceof ConnectionEnded) return pgFaultOf(error.cause);
  return /lookup|resolve|getaddrinfo/.test(String(error)) ? "host_unknown" : "connection_lost";
}
