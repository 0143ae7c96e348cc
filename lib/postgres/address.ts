/**
 * Where a PostgreSQL is and how to log in, read from its URL as libpq reads it:
 * `postgres://user:password@host:5432/database?sslmode=verify-full`. `docs/reference/postgres-urls.md` lists the differences.
 */
import type { Buffer } from "node:buffer";
import ipaddr from "ipaddr.js";
import { SECOND_MS } from "../limits.ts";
import { AddressError } from "./url/errors.ts";
import { Parameters } from "./url/parameters.ts";
import { type Security, securityOf } from "./url/security.ts";
import { settingsOf } from "./url/syntax.ts";

export { AddressError, TlsError } from "./url/errors.ts";
export { isPostgresUrl, splitUrls } from "./url/syntax.ts";

export interface Server {
  /** A host name, an IP address, or the folder of a Unix socket. The certificate must name it. */
  host: string;
  /** What is dialled: `hostaddr`, or else `host`. */
  target: string;
  port: number;
}

const SESSION_KINDS = ["any", "read-write", "read-only", "primary", "standby", "prefer-standby"] as const;
export type SessionKind = typeof SESSION_KINDS[number];

export interface Address extends Security {
  /** At least one. */
  servers: Server[];
  /** The servers are tried in random order. */
  shuffle: boolean;
  sessionKind: SessionKind;
  /** For each server. */
  connectMs: number;
  user: string;
  password: Buffer;
  database: string;
  applicationName: string;
  /** Names of the parameters that have no effect. */
  ignored: string[];
}

const DEFAULT_PORT = 5_432;
const CONNECT_MS = 10 * SECOND_MS;

export const isUnixSocket = ({ target }: Server): boolean => target.startsWith("/");

/** @throws AddressError, whose message follows the setting's name: "PM_STORE has …" */
export function addressOf(url: string): Address {
  const parameters = new Parameters(settingsOf(url));
  const servers = serversOf(parameters), user = parameters.text("user") || "postgres";
  return {
    ...securityOf(parameters),
    servers,
    shuffle: parameters.choice("load_balance_hosts", ["disable", "random"]) === "random",
    // The store and the relay both write, so a standby among several servers is of no use.
    sessionKind: parameters.choice("target_session_attrs", SESSION_KINDS) ??
      (servers.length > 1 ? "read-write" : "any"),
    connectMs: connectMsOf(parameters),
    user,
    password: parameters.bytes("password"),
    database: parameters.text("dbname") || user,
    applicationName: parameters.text("application_name") || parameters.text("fallback_application_name") ||
      "pylota",
    ignored: parameters.ignored,
  };
}

function serversOf(parameters: Parameters): Server[] {
  const listOf = (name: string): string[] => {
    const text = parameters.text(name);
    return text === "" ? [] : text.split(",");
  };
  const hosts = listOf("host"), addresses = listOf("hostaddr"), ports = listOf("port");
  const count = addresses.length || hosts.length || 1;
  if (hosts.length > 0 && hosts.length !== count) {
    throw new AddressError(`has ${hosts.length} hosts, and ${count} addresses in hostaddr`);
  }
  if (ports.length > 1 && ports.length !== count) {
    throw new AddressError(`has ${ports.length} ports for ${count === 1 ? "one host" : `${count} hosts`}`);
  }
  return Array.from({ length: count }, (_, i) => {
    const address = addresses[i] ?? "", host = hosts[i] || address || "localhost";
    if (address !== "" && !ipaddr.isValid(address)) {
      throw new AddressError("has a hostaddr that is no IP address");
    }
    if (!host.startsWith("/") && /^[^:]*:[^:]*$|[@/\s]/.test(host)) {
      throw new AddressError(
        "has a host that is neither a name, an IP address nor a socket's absolute folder. " +
          "Several are written as host=a,b&port=5432,5433",
      );
    }
    return { host, target: address || host, port: portOf(ports[ports.length > 1 ? i : 0] ?? "") };
  });
}

function portOf(text: string): number {
  const port = text === "" ? DEFAULT_PORT : /^\d+$/.test(text) ? Number(text) : 0;
  if (port >= 1 && port <= 65_535) return port;
  throw new AddressError("has a port that is not a number from 1 to 65535");
}

/** libpq's 0 means no limit. Then a silent server would hold up a reconnect for ever. */
function connectMsOf(parameters: Parameters): number {
  const text = parameters.text("connect_timeout"), seconds = /^\d{1,6}$/.test(text) ? Number(text) : 0;
  if (seconds === 0 && text !== "") parameters.ignore("connect_timeout");
  return seconds * SECOND_MS || CONNECT_MS;
}

export function shownServer(server: Server): string {
  const { host, port } = server;
  if (isUnixSocket(server)) return port === DEFAULT_PORT ? host : `${host}:${port}`;
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** For people. It holds no password. */
export function shownAddress(url: string): string {
  const { servers, database } = addressOf(url);
  return `${servers.map(shownServer).join(",")}/${database}`;
}
