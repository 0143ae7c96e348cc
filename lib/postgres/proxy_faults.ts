/**
 * Classifies the errors of what stands in front of a server: PgBouncer, Neon's proxy and Supabase's Supavisor. They use
 * one SQLSTATE for many causes, so the message decides.
 */
import type { PgError } from "./errors.ts";

export type ProxyFault =
  | "log_in_refused"
  | "login_blocked"
  | "not_trusted"
  | "no_database"
  | "no_connection_left"
  | "not_ready"
  | "no_server"
  | "unavailable"
  | "database_error";

/** The SQLSTATEs that proxies use, and what each means when its message is unknown. */
const OF_STATE: Record<string, ProxyFault> = {
  "08P01": "database_error", // PgBouncer. Some versions also use it for the server's refusal of a login.
  "08006": "no_server", // Supavisor
  "XX000": "unavailable", // Neon and Supavisor
};

/** The first match counts: a message about failing logins may quote their cause. */
const OF_MESSAGE: [RegExp, ProxyFault][] = [
  // PgBouncer, and the server's own messages, which all three pass on.
  [/authentication failed|no such user|role ".*" does not exist/, "log_in_refused"],
  [/no such database|database ".*" does not exist/, "no_database"],
  [
    /no more connections allowed|too many (clients|connections)|remaining connection slots/i,
    "no_connection_left",
  ],
  [/the database system is|server shutting down/, "not_ready"],
  [/server login has been failing|cannot connect|connect failed|server DNS lookup failed/, "no_server"],
  [/query_wait_timeout|client_login_timeout|server conn crashed/, "no_server"],
  // Neon.
  [/Endpoint ID is not specified|Unsupported authentication method/, "log_in_refused"],
  [/is not allowed to connect to this endpoint/, "login_blocked"],
  [/connection is insecure/, "not_trusted"],
  [/Couldn't connect to compute node/, "no_server"],
  // Supavisor. Newer versions begin each message with a code in parentheses.
  [/\((ENOTFOUND|ENOIDENTIFIER|EINVALIDUSERINFO)\)|user not found/, "log_in_refused"],
  [/too many authentication|not in tenant allow_list|\(EBANNED\)/i, "login_blocked"],
  [/SSL connection is required/, "not_trusted"],
  [/max client(s| connections) reached|unable to check out/i, "no_connection_left"],
  [/\(EDBHANDLEREXITED\)|DbHandler exited/, "no_server"],
];

/** @returns null when no proxy uses the error's SQLSTATE */
export function proxyFaultOf({ code, message }: PgError): ProxyFault | null {
  if (!Object.hasOwn(OF_STATE, code)) return null;
  return OF_MESSAGE.find(([pattern]) => pattern.test(message))?.[1] ?? OF_STATE[code]!;
}
