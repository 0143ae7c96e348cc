/**
 * Exponential backoff after a refused login, shared by all connections of the process that reconnect by themselves.
 * Supabase blocks an address after 10 failed logins in 150 s, and with it every other client at that address.
 *
 * During the backoff, opening fails at once with the last refusal, so callers keep their own retry loops and can stop.
 */
import { MINUTE_MS, SECOND_MS } from "../../limits.ts";
import type { Credential } from "../../runtime/credential.ts";
import { backoffMs, inTime } from "../../runtime/waits.ts";
import { addressOf } from "../address.ts";
import { Connection, type ConnectionOptions, type ConnectionPorts } from "../connection.ts";
import { pgFaultOf } from "../faults.ts";
import { isWrongPassword } from "./negotiate.ts";

/** Tries come at 0, 30 and 90 s, so three instances at one address stay below Supabase's limit. */
const FIRST_BACKOFF_MS = 30 * SECOND_MS, MAX_BACKOFF_MS = 2 * MINUTE_MS;
/** How long a connection waits for the result of another one's login, which may be dialling a dead server. */
const SHARED_LOGIN_WAIT_MS = 2 * SECOND_MS;

interface BackoffPorts extends ConnectionPorts {
  /** Monotonic ms. */
  clock(): number;
  /** The URL with its latest login, where it came from a file. */
  credential?: Credential<string> | undefined;
}

interface Refusal {
  error: unknown;
  /** Refusals in a row. */
  count: number;
  /** Monotonic ms. */
  retryAt: number;
}

/** By login for a wrong password. By URL for other refusals, which may depend on the database or on TLS. */
const refusals = new Map<string, Refusal>();
/** By login: whether the try that is under way fails. */
const pendingLogins = new Map<string, Promise<boolean>>();

/** As `Connection.open`. @throws also the last refusal of this login, without dialling */
export async function openWithBackoff(
  url: string,
  ports: BackoffPorts,
  options?: ConnectionOptions,
): Promise<Connection> {
  const { credential } = ports, used = credential?.current ?? url;
  try {
    return await openUnlessRefused(used, ports, options);
  } catch (error) {
    // The file is also read during the backoff, and a new login does not wait for that of the old one.
    if (!isRefusal(error) || !credential?.reload(used)) throw error;
    return await openUnlessRefused(credential.current, ports, options);
  }
}

const isRefusal = (error: unknown): boolean => ["log_in_refused", "login_blocked"].includes(pgFaultOf(error));

async function openUnlessRefused(
  url: string,
  ports: BackoffPorts,
  options?: ConnectionOptions,
): Promise<Connection> {
  const { servers, user, password } = addressOf(url);
  const login = JSON.stringify([servers, user, password.toString("hex")]);
  // Connections that were cut together return together. One finds out for all whether the login still works.
  for (let hasFailed = true; hasFailed && pendingLogins.has(login);) {
    hasFailed = await inTime(pendingLogins.get(login)!, SHARED_LOGIN_WAIT_MS, false, ports.timers);
  }
  const last = refusals.get(login) ?? refusals.get(url);
  if (last !== undefined) {
    if (ports.clock() < last.retryAt) throw last.error;
    last.retryAt = Infinity; // until this try has ended
  }
  const failed = Promise.withResolvers<boolean>();
  pendingLogins.set(login, failed.promise);
  try {
    return await Connection.open(url, ports, options);
  } catch (error) {
    if (isRefusal(error)) {
      const count = (last?.count ?? 0) + 1;
      const retryAt = ports.clock() + backoffMs(count, FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
      refusals.set(isWrongPassword(error) ? login : url, { error, count, retryAt });
    }
    failed.resolve(true);
    throw error;
  } finally {
    for (const key of [login, url]) if (refusals.get(key) === last) refusals.delete(key);
    if (pendingLogins.get(login) === failed.promise) pendingLogins.delete(login);
    failed.resolve(false);
  }
}
