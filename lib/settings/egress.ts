/** Parses `PM_EGRESS_PROXY` and `PM_EGRESS_ADDRESSES`. No message repeats the proxy's URL, which may hold a password. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { rangeOf } from "../listen/client.ts";
import type { Credential } from "../runtime/credential.ts";

/** An HTTP proxy that opens tunnels with CONNECT. */
export interface EgressProxy {
  /** A name, or an IP address without brackets. */
  host: string;
  port: number;
  /** The value of `Proxy-Authorization`, or null. A function, so that no dump of the settings shows it. */
  authorization(): string | null;
  /** With `PM_EGRESS_PROXY_FILE`: this proxy with its latest login. */
  credential?: Credential<EgressProxy>;
}

/** How deliveries leave the service's network. */
export interface Egress {
  readonly proxy: EgressProxy | null;
  /** What receivers see as the source of deliveries: IP addresses and ranges, as the operator wrote them. */
  readonly addresses: readonly string[];
  /** Names such as `HTTPS_PROXY` that are set. Deliveries follow none of them. */
  readonly ignoredVariables: readonly string[];
}

const FORM = "must be a URL such as http://user:password@proxy.example.com:3128";
/** The credentials reach to the last `@`, so a password needs no percent-encoding. */
const PROXY_URL =
  /^(?:(?<scheme>[a-z][a-z\d+]*):\/\/)?(?:(?<credentials>.*)@)?(?<host>\[[\da-f:.]+\]|[\w.-]+)(?::(?<port>\d+))?\/?$/i;

export const egressProxy: z.ZodType<EgressProxy, string> = z.string().transform((text, context) => {
  const refuse = (message: string): never => {
    context.addIssue({ code: "custom", message });
    return z.NEVER;
  };
  const { scheme, credentials, host, port } = PROXY_URL.exec(text)?.groups ?? {};
  if (host === undefined) return refuse(`${FORM}, without a path`);
  if (scheme !== undefined && scheme.toLowerCase() !== "http") {
    return refuse(`${FORM}. HTTPS and SOCKS proxies are not supported`);
  }
  // `proxy:3128` is taken, as by curl. A word such as `off` is not.
  if (scheme === undefined && port === undefined) return refuse(FORM);
  const number = Number(port ?? 80);
  if (number < 1 || number > 65_535) return refuse(`${FORM}, with a port from 1 to 65535`);
  const authorization = credentials ? basicAuthorization(credentials) : null;
  return {
    host: host.replace(/^\[|\]$/g, "").toLowerCase(),
    port: number,
    authorization: () => authorization,
  };
});

/** Decodes `%40` byte by byte. A `%` without two hex digits stands for itself, as in curl. */
function basicAuthorization(credentials: string): string {
  const bytes = Buffer.from(credentials.includes(":") ? credentials : `${credentials}:`).toString("latin1")
    .replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
  return `Basic ${btoa(bytes)}`;
}

export const egressAddresses: z.ZodType<readonly string[], string> = z.string().transform((text, context) => {
  const items = [...new Set(text.split(/[\s,]+/).filter((item) => item !== ""))];
  if (items.length === 0 || items.some((item) => rangeOf(item) === null)) {
    context.addIssue({
      code: "custom",
      message: "must be a comma list of IP addresses and ranges, such as 203.0.113.7,198.51.100.0/28",
    });
  }
  return items;
});
