/**
 * Logs: JSON lines with typed fields from one list.
 *
 *   {"time":"2026-10-01T09:00:00.000Z","level":"warn","event":"webhook_disabled","endpoint_id":"whk_01K6…",…}
 *
 * A field that is not on the list is not written, nor one that does not look like an id, a code, a number or
 * a host name. So content cannot reach a log by mistake (P1).
 */
import { rfc3339 } from "../events/envelope.ts";

export type LogLevel = "debug" | "info" | "warn" | "error";
export type LogValue = string | number | boolean | null | undefined;

/** `evt_…`, a bare ULID, or an instance's name. */
const ID = /^([a-z]{3}_|msg_0)?[0-9A-HJKMNP-TV-Z]{26}$|^[0-9a-f-]{8,36}$/;
/** Names of ours: error codes, metric labels, class names. */
const CODE = /^[A-Za-z0-9_.:-]{0,96}$/;
const EVENT_TYPE = /^[A-Za-z0-9_.:/-]{1,256}$/;
/** A route's pattern from the route table, never the path that was asked for. */
const ROUTE = /^[A-Za-z0-9_/:{}.*-]{0,128}$/;
const HOST = /^[A-Za-z0-9_.-]{1,253}(:\d{1,5})?$/;
/** `file.ts:line:column`. */
const PLACE = /^([\w.-]+:\d+:\d+)?$/;
/** Names of a URL's parameters, never their values. */
const NAMES = /^[\w.[\],-]{1,2048}$/;
/** An absolute path from the settings. */
const PATH = /^(\/|\\\\|[A-Za-z]:\\)/;
const NUMBER = "number";

/** Every field a line may have, with what its value must look like. */
const FIELDS = {
  // ids
  request_id: ID,
  key_id: ID,
  dead_letter_id: ID,
  event_id: ID,
  event_key: ID,
  endpoint_id: ID,
  delivery_id: ID,
  tenant_id: ID,
  partner_id: ID,
  job_id: ID,
  instance: ID,
  // codes
  code: CODE,
  error: CODE,
  reason: CODE,
  fix: CODE,
  result: CODE,
  kind: CODE,
  stage: CODE,
  event_type: EVENT_TYPE,
  field: /^[\w.*$-]{1,256}$/,
  owner_kind: CODE,
  bucket: CODE,
  method: CODE,
  header: CODE,
  transport: CODE,
  store: CODE,
  database: CODE,
  env: CODE,
  signal: CODE,
  release: CODE,
  route: ROUTE,
  part: ROUTE,
  at: PLACE,
  host: HOST,
  egress_proxy: /^[\w.:-]{1,253}$/,
  variable: CODE,
  migration: CODE,
  parameters: NAMES,
  new_store_file: PATH,
  // counts and durations
  status: NUMBER,
  attempt: NUMBER,
  attempts: NUMBER,
  count: NUMBER,
  events: NUMBER,
  rows: NUMBER,
  rejected: NUMBER,
  jobs: NUMBER,
  throws: NUMBER,
  ms: NUMBER,
  age_ms: NUMBER,
  port: NUMBER,
  shard: NUMBER,
  version: NUMBER,
  in_flight: NUMBER,
  open: NUMBER,
  left_out: NUMBER,
  limit: NUMBER,
  needed: NUMBER,
  max_attempts: NUMBER,
  max_connections: NUMBER,
} as const satisfies Record<string, RegExp | "number">;

export type LogField = keyof typeof FIELDS;
export type LogFields = { [K in LogField]?: LogValue };

export interface Log {
  /** `event` says what happened, in snake_case, without particulars. */
  debug(event: string, fields?: LogFields): void;
  info(event: string, fields?: LogFields): void;
  warn(event: string, fields?: LogFields): void;
  error(event: string, fields?: LogFields): void;
}

const EVENT = /^[a-z][a-z0-9_]{0,63}$/;
const RANK = { debug: 0, info: 1, warn: 2, error: 3, off: 4 };

/**
 * @param level `PM_LOG`: lines below it are not written.
 * @param write Takes one line without its end: `LogOutput` in the service, `console.log` on Deno Deploy.
 */
export function makeLog(level: LogLevel | "off", now: () => number, write: (line: string) => void): Log {
  const at = (of: LogLevel) => (event: string, fields: LogFields = {}): void => {
    if (RANK[of] >= RANK[level]) write(logLine(of, event, fields, now()));
  };
  return { debug: at("debug"), info: at("info"), warn: at("warn"), error: at("error") };
}

/** One line: time, level, event and the fields that pass. `dropped` counts those that do not. */
function logLine(level: LogLevel, event: string, fields: LogFields, now: number): string {
  let line = `{"time":"${rfc3339(now)}","level":"${level}","event":"${
    EVENT.test(event) ? event : "unnamed"
  }"`;
  let dropped = 0;
  for (const name in fields) {
    const value = fields[name as LogField];
    if (value === undefined || value === null) continue;
    if (passes(name, value)) line += `,"${name}":${JSON.stringify(value)}`;
    else dropped++;
  }
  return dropped > 0 ? `${line},"dropped":${dropped}}` : `${line}}`;
}

function passes(name: string, value: LogValue): boolean {
  if (!Object.hasOwn(FIELDS, name)) return false;
  const shape: RegExp | "number" = FIELDS[name as LogField];
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value === "boolean") return true;
  return typeof value === "string" && shape !== NUMBER && shape.test(value);
}
