/** Parses the `PM_OIDC_*` settings of single sign-on. It contacts nobody, so a provider that is down stops no start. */
import * as z from "zod";
import type { Credential } from "../runtime/credential.ts";
import { artifactIn } from "./clean_text.ts";

export interface OidcSettings {
  issuer: string;
  clientId: string;
  /** A function, so that no dump of the settings shows it. */
  clientSecret(): string;
  /** With `PM_OIDC_CLIENT_SECRET_FILE`: the latest secret. */
  credential?: Credential<string>;
  /** Null: they are chosen from what the provider supports. */
  scopes: readonly string[] | null;
  groupsClaim: string;
  /** The entries of each role: `ops`, `ada@example.com`, or `group:ops@example.com` for a group with an `@`. */
  roles: Readonly<Record<"admin" | "support" | "viewer", readonly string[]>>;
}

export const DEFAULT_GROUPS_CLAIM = "groups";

/** Marks a group with an `@`, so that whoever can name a group cannot pass for a listed address. */
export const GROUP_PREFIX = "group:";

const MAX_EMAIL_CHARS = 254;

/**
 * An address as the lists of roles hold it, or null for other text. Only ASCII is folded: Unicode's lower case would make
 * distinct addresses equal.
 */
export const addressEntry = (text: string): string | null =>
  text.length <= MAX_EMAIL_CHARS && /^[^@'][^@]*@[^@']+$/.test(text) && !/[\s\p{C}"“”<>,;:]/u.test(text)
    ? text.replace(/[A-Z]/g, (letter) => letter.toLowerCase())
    : null;

/** A comment or a stray quote in one of these values would otherwise show only as a refused sign-in. */
const plain = z.string().refine((text) => artifactIn(text) === null, "cannot be used");

const isIssuer = (text: string): boolean =>
  /^https?:\/\/[^\s/?#@]+(\/[^\s?#]*)?$/i.test(text) && URL.canParse(text) && artifactIn(text) === null;

const issuer = z.string()
  .refine(isIssuer, "must be a URL without a login or query, such as https://id.example.com/realms/acme")
  .refine(
    (text) => !text.includes("/.well-known/"),
    'must be the issuer, not the discovery document. Use the value of "issuer" in that document',
  );

/** Null: the text starts like JSON and is no list of strings. */
function splitEntries(text: string): string[] | null {
  if (!text.startsWith("[")) return text.split(/[,\r\n]/);
  try {
    return z.array(z.string()).parse(JSON.parse(text));
  } catch {
    return null;
  }
}

/** @param isLiteral the entry comes from a JSON list, which may name any group */
function faultOfEntry(entry: string, isLiteral: boolean): string | null {
  if (entry.includes("@") && !entry.startsWith(GROUP_PREFIX)) {
    return addressEntry(entry) === null || entry.includes("*") ? "is not one complete address" : null;
  }
  if (isLiteral) return null;
  if (entry.includes("*")) return "has a wildcard, and entries must match exactly";
  if (/^(ou|dc)=/i.test(entry)) return 'is part of a name with commas. Write a JSON list: ["cn=ops,dc=acme"]';
  return entry.includes(";") || artifactIn(entry) !== null ? "is not one group" : null;
}

const entries = z.string().transform((text, context): readonly string[] => {
  const refuse = (why: string): void =>
    context.addIssue({
      code: "custom",
      message: `must be a comma list of groups and addresses, such as ops,ada@example.com (${why})`,
    });
  const list = splitEntries(text);
  if (list === null) refuse("it begins with [ and is no JSON list of strings");
  return (list ?? []).map((entry) => entry.trim()).filter(Boolean).map((entry) => {
    const fault = faultOfEntry(entry, text.startsWith("["));
    if (fault !== null) refuse(`${JSON.stringify(entry)} ${fault}`);
    return addressEntry(entry) ?? entry.normalize();
  });
});

const scopes = z.string().transform((text) =>
  (splitEntries(text) ?? ['"']).flatMap((entry) => entry.split(/\s+/)).filter(Boolean)
).refine(
  (list) => list.every((scope) => /^\w[\x21\x23-\x7e]*$/.test(scope)),
  "must be a list of scopes, such as openid email profile groups",
);

export const OIDC_VARIABLES = z.object({
  PM_OIDC_ISSUER: issuer,
  PM_OIDC_CLIENT_ID: plain,
  PM_OIDC_CLIENT_SECRET: z.string().refine((text) => !/\p{Cc}|\s#/u.test(text), "must be the secret alone"),
  PM_OIDC_ADMINS: entries,
  PM_OIDC_SUPPORT: entries,
  PM_OIDC_VIEWERS: entries,
  PM_OIDC_GROUPS_CLAIM: plain,
  PM_OIDC_SCOPES: scopes,
}).partial();

/** Null: single sign-on is off. The variables have passed `oidcFaults`. */
export function oidcOf(v: z.infer<typeof OIDC_VARIABLES>): OidcSettings | null {
  return v.PM_OIDC_ISSUER === undefined ? null : {
    issuer: v.PM_OIDC_ISSUER,
    clientId: v.PM_OIDC_CLIENT_ID!,
    clientSecret: () => v.PM_OIDC_CLIENT_SECRET!,
    scopes: v.PM_OIDC_SCOPES ?? null,
    groupsClaim: v.PM_OIDC_GROUPS_CLAIM ?? DEFAULT_GROUPS_CLAIM,
    roles: {
      admin: v.PM_OIDC_ADMINS ?? [],
      support: v.PM_OIDC_SUPPORT ?? [],
      viewer: v.PM_OIDC_VIEWERS ?? [],
    },
  };
}

const REQUIRED = ["PM_OIDC_ISSUER", "PM_OIDC_CLIENT_ID", "PM_OIDC_CLIENT_SECRET"];
const ROLE_LISTS = ["PM_OIDC_ADMINS", "PM_OIDC_SUPPORT", "PM_OIDC_VIEWERS"];

/** The faults that depend on several settings. @param platformHost the name that the platform gives the app */
export function oidcFaults(env: Readonly<Record<string, string>>, platformHost: string | null): string[] {
  const given = [...REQUIRED, ...ROLE_LISTS].find((name) => name in env);
  if (given === undefined) return [];
  const faults = REQUIRED.filter((name) => !(name in env))
    .map((name) => `${name} must be set with ${given}: single sign-on needs it.`);
  if (ROLE_LISTS.every((name) => entries.safeParse(env[name] ?? "").data?.length === 0)) {
    faults.push(
      "PM_OIDC_ADMINS, PM_OIDC_SUPPORT or PM_OIDC_VIEWERS must list a group or an address: nobody else can sign in.",
    );
  }
  if (env.PM_ENV !== "production") return faults;
  if (/^http:/i.test(env.PM_OIDC_ISSUER ?? "")) {
    faults.push("PM_OIDC_ISSUER must begin with https:// in production.");
  }
  if ((env.PM_CONSOLE_HOST ?? env.PM_PUBLIC_URL ?? env.PM_API_HOST ?? platformHost) === null) {
    faults.push("PM_OIDC_ISSUER needs PM_PUBLIC_URL in production: the provider redirects there. Set it.");
  }
  return faults;
}
