/**
 * Sorts a URL's parameters: obeyed, translated from another client's name, ignored, or refused. A parameter is
 * refused if ignoring it could weaken security or lead to another server.
 */
import { Buffer, isUtf8 } from "node:buffer";
import { misspells } from "../../text/nearest.ts";
import { AddressError } from "./errors.ts";

/** A name and its decoded value. Bytes, because a password need not be UTF-8. */
export type Setting = readonly [name: string, value: Buffer];

const OBEYED = [
  ...["host", "hostaddr", "port", "dbname", "user", "password"],
  ...["connect_timeout", "target_session_attrs", "load_balance_hosts"],
  ...["application_name", "fallback_application_name"],
  ...["sslmode", "sslrootcert", "sslcert", "sslkey", "sslpassword", "sslcertmode", "sslnegotiation"],
  ...["ssl_min_protocol_version", "ssl_max_protocol_version"],
  ...["channel_binding", "require_auth", "gssencmode"],
  ...["ssl", "requiressl", "sslaccept", "uselibpqcompat"],
];

/** Without effect on security, although their names suggest one, or resemble an obeyed one. */
const HARMLESS = [
  "sslcompression",
  "sslsni",
  "sslkeylogfile",
  "gsslib",
  "gssdelegation",
  "sslResponseTimeout",
];

/** JDBC's names. A value that is not listed is passed on. */
const ALIASES = new Map<string, [name: string, values?: Record<string, string>]>([
  ["ApplicationName", ["application_name"]],
  ["connectTimeout", ["connect_timeout"]],
  ["channelBinding", ["channel_binding"]],
  ["gssEncMode", ["gssencmode", { allow: "prefer" }]],
  ["sslNegotiation", ["sslnegotiation"]],
  ["loadBalanceHosts", ["load_balance_hosts", { true: "random", false: "disable" }]],
  ["targetServerType", ["target_session_attrs", {
    master: "primary",
    preferPrimary: "primary",
    secondary: "standby",
    slave: "standby",
    preferSecondary: "prefer-standby",
    preferSlave: "prefer-standby",
  }]],
]);

const NO_REVOCATION = "Certificate revocation lists are not checked. Remove it to connect without them";
const SOCKET_FOLDER = "Give the socket's folder as host=/folder";
/** With the way out. */
const UNSUPPORTED = new Map([
  ["sslcrl", NO_REVOCATION],
  ["sslcrldir", NO_REVOCATION],
  ["requirepeer", "The owner of a socket is not checked. Remove it, and protect the socket's folder instead"],
  ["service", "pg_service.conf is not read. Put the service's settings into the URL"],
  ["sslidentity", "Give the certificate and its key as PEM files, in sslcert and sslkey"],
  ["sslfactory", "Remove it. For encryption without verification write sslmode=no-verify"],
  ["socket", SOCKET_FOLDER],
  ["unix_sock", SOCKET_FOLDER],
  ["database", 'Write "dbname"'],
  ["username", 'Write "user"'],
]);

const ABOUT_SECURITY = /ssl|tls|gss|cert|crl|binding|auth|scram|verif|encrypt|secur|trust|^require/i;

export class Parameters {
  readonly #values = new Map<string, Buffer>();
  readonly #ignored = new Set<string>();

  /** @throws AddressError */
  constructor(settings: readonly Setting[]) {
    for (const setting of settings) {
      const [name, value] = translated(setting);
      if (OBEYED.includes(name)) {
        this.#values.delete(name); // so that the map keeps the order of the last occurrences
        this.#values.set(name, value);
      } else {
        refuseUnlessHarmless(name, value);
        this.ignore(name);
      }
    }
  }

  /** Names of the parameters that have no effect. */
  get ignored(): string[] {
    return [...this.#ignored];
  }

  ignore(name: string): void {
    this.#ignored.add(name);
  }

  bytes(name: string): Buffer {
    return this.#values.get(name) ?? Buffer.alloc(0);
  }

  /** Empty if it is absent. */
  text(name: string): string {
    return textOf([name, this.bytes(name)]);
  }

  /** @throws AddressError if it has another value, also an empty one */
  choice<const T extends string>(name: string, choices: readonly T[]): T | undefined {
    if (!this.#values.has(name)) return undefined;
    const value = this.text(name) as T;
    if (choices.includes(value)) return value;
    throw new AddressError(
      `has ${name.startsWith("ssl") ? "an" : "a"} ${name} that is none of ${choices.join(", ")}`,
    );
  }

  /** Whether `name` stands after `other`, or `other` is absent. */
  follows(name: string, other: string): boolean {
    const names = [...this.#values.keys()];
    return names.indexOf(name) > names.indexOf(other);
  }
}

/** @throws AddressError unless the value is UTF-8 */
function textOf([name, value]: Setting): string {
  if (isUtf8(value)) return value.toString();
  throw new AddressError(`has a percent-encoded ${name} that is not UTF-8: "é" is %C3%A9, not %E9`);
}

function translated(setting: Setting): Setting {
  const alias = ALIASES.get(setting[0]);
  if (alias === undefined) return setting;
  const [name, values = {}] = alias, text = textOf(setting);
  return [name, Buffer.from(Object.hasOwn(values, text) ? values[text]! : text)];
}

function refuseUnlessHarmless(name: string, value: Buffer): void {
  if (HARMLESS.includes(name)) return;
  const fix = UNSUPPORTED.get(name);
  if (fix !== undefined) {
    if (value.length === 0) return;
    throw new AddressError(`has the parameter "${name}", which is not supported. ${fix}`);
  }
  const meant = meantBy(name);
  if (meant !== undefined) {
    throw new AddressError(`has the parameter "${name}", which is not known. Did you mean "${meant}"?`);
  }
  if (ABOUT_SECURITY.test(name)) {
    throw new AddressError(
      `has the parameter "${name}", which is not known and seems to be about security. Remove it, or use ` +
        "libpq's: sslmode, sslrootcert, sslcert, sslkey, channel_binding, require_auth",
    );
  }
}

/** The obeyed parameter that a name is, or misspells. */
const meantBy = (name: string): string | undefined =>
  OBEYED.find((known) => bare(known) === bare(name)) ??
    OBEYED.find((known) => misspells(bare(name), [bare(known)]));

/** Without case and separators. */
const bare = (name: string): string => name.toLowerCase().replace(/[_.-]/g, "");
