/** Parses `PM_SMTP_URL` and `PM_SMTP_FROM`. No message repeats any part of the URL, which holds a password. */
import * as z from "zod";
import { parseAddress } from "../email_address.ts";
import type { Credential } from "../runtime/credential.ts";
import { percentDecoded } from "../text/text.ts";

export interface SmtpServer {
  /** A name, or an IP address without brackets. */
  host: string;
  port: number;
  /** `implicit`: from the first byte. The others say when STARTTLS is used. */
  tls: "implicit" | "required" | "optional" | "off";
  /** A PEM file with the authorities to trust. Null: the runtime's. */
  caFile: string | null;
  /** A function, so that no dump of the settings shows it. */
  login(): { user: string; pass: string } | null;
}

export interface Sender {
  /** Null: the name of the branding. */
  name: string | null;
  address: string;
}

export interface Smtp {
  server: SmtpServer;
  from: Sender;
  /** With `PM_SMTP_URL_FILE`: the server with its latest login. */
  credential?: Credential<SmtpServer>;
}

const FORM = "must be a URL such as smtp://user:password@smtp.example.com:587";
/** The credentials reach to the last `@`, so a password needs no percent-encoding. */
const SMTP_URL =
  /^(?<scheme>smtps?):\/\/(?:(?<credentials>.*)@)?(?<host>\[[\da-f:.]+\]|[\w.-]+)(?::(?<port>\d+))?\/?(?:\?(?<query>[^@]*))?$/i;
const STARTTLS_MODES = ["required", "optional", "off"] as const;

/** @returns the server, or what is wrong, to stand behind the setting's name */
function parseSmtpUrl(text: string): SmtpServer | string {
  const { scheme, credentials, host, port: portText, query } = SMTP_URL.exec(text)?.groups ?? {};
  if (host === undefined) return `${FORM}, or smtps:// for port 465, without a path`;
  const isImplicit = scheme!.toLowerCase() === "smtps", port = Number(portText ?? (isImplicit ? 465 : 587));
  if (port < 1 || port > 65_535) return `${FORM}, with a port from 1 to 65535`;
  if (!isImplicit && port === 465) return "must begin with smtps:// for port 465, which expects TLS at once";
  if (isImplicit && (port === 25 || port === 587)) {
    return "must begin with smtp:// for ports 25 and 587, which use STARTTLS";
  }
  const [, user, pass] = /^([^:]+):(.+)$/.exec(credentials ?? "") ?? [];
  if (credentials !== undefined && user === undefined) return `${FORM}, with both a user and a password`;
  const options = new URLSearchParams(query);
  if ([...options.keys()].some((name) => name !== "tls" && name !== "ca")) {
    return "has an unknown option after the ?. The options are tls and ca";
  }
  const mode = STARTTLS_MODES.find((one) => one === options.get("tls"));
  if (options.has("tls") && (mode === undefined || isImplicit)) {
    return `may have the option tls only with smtp://, as one of: ${STARTTLS_MODES.join(", ")}`;
  }
  const login = user === undefined ? null : { user: percentDecoded(user), pass: percentDecoded(pass!) };
  return {
    host: host.replace(/^\[|\]$/g, "").toLowerCase(),
    port,
    tls: isImplicit ? "implicit" : mode ?? (login === null ? "optional" : "required"),
    caFile: options.get("ca") || null,
    login: () => login,
  };
}

function parseSender(text: string): Sender | string {
  const [, name = "", bracketed] = /^([^<>\p{Cc}]*)<([^<>]*)>$/u.exec(text) ?? [];
  const parsed = parseAddress((bracketed ?? text).trim(), { needsDot: false });
  if ("problem" in parsed) {
    return "must be one address, such as alerts@example.com or Acme <alerts@example.com>";
  }
  return { name: name.trim().replace(/^"(.*)"$/, "$1") || null, address: parsed.address };
}

const parsedBy = <T extends object>(parse: (text: string) => T | string): z.ZodType<T, string> =>
  z.string().transform((text, context) => {
    const parsed = parse(text);
    if (typeof parsed !== "string") return parsed;
    context.addIssue({ code: "custom", message: parsed });
    return z.NEVER;
  });

export const smtpUrl: z.ZodType<SmtpServer, string> = parsedBy(parseSmtpUrl);
export const smtpFrom: z.ZodType<Sender, string> = parsedBy(parseSender);

/** Without `PM_SMTP_FROM` the sender is the login if that is an address, as many providers demand. */
export function smtpOf(server?: SmtpServer, from?: Sender, publicHost?: string | null): Smtp | null {
  if (server === undefined) return null;
  const login = parseAddress(server.login()?.user ?? "");
  const address = "address" in login ? login.address : `webhooks@${publicHost ?? "localhost"}`;
  return { server, from: from ?? { name: null, address } };
}

/** @param platformHost the name that the platform gives the app */
export function smtpFaults(env: Readonly<Record<string, string>>, platformHost: string | null): string[] {
  const publicHost = env.PM_CONSOLE_HOST ?? env.PM_PUBLIC_URL ?? env.PM_API_HOST ?? platformHost;
  return env.PM_SMTP_URL !== undefined && env.PM_ENV === "production" && publicHost === null
    ? [
      "PM_SMTP_URL needs PM_PUBLIC_URL in production: the links in e-mails lead there. Set it.",
    ]
    : [];
}
