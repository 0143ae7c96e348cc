/**
 * The boolean settings of an endpoint. A declaration here gives the row a typed column, and joins the list of settings
 * (`actors/accounts/endpoints/settings/all.ts`). The column is stored only while it differs from the default, so code
 * reads `row.delivery_control` for a flag that is off by default, and `row.catch_up === false` for one that is on.
 */
import * as z from "zod";
import type { PortalFeature } from "../../portal_features.ts";
import type { ChangeKind } from "./request_changes.ts";

/** The part of the form, of the endpoint's page and of the command's help in which a setting stands. */
export type Section = "general" | "channels" | "format" | "receiver" | "retries";

/** What every setting must decide, whether it is a flag or not. */
export interface Traits {
  /** What the audit log records: the value, only that it has changed, or the values of these members (`*`: all). */
  audit: "value" | "masked" | readonly string[];
  /** The kind of change that an incident names. `matching`: it changes which events are sent instead. Null: neither. */
  change: ChangeKind | "matching" | null;
  /** The feature that a portal needs to change the setting. Null: every portal may. */
  feature: PortalFeature | null;
  /** The destination kinds on which it has an effect (`actors/accounts/endpoints/settings/applicable.ts`). */
  kinds: "all" | "url" | "destination" | "receiver" | "headers" | "body" | "tls";
  /** The store version that a value other than the default needs, because an older release would ignore it (U1). */
  since: number | null;
  /** The setting is the application's own note, which the portal's history leaves out. */
  isInternal?: true;
}

export interface Flag {
  default: boolean;
  label: string;
  /** The audit log records every boolean. */
  traits: Omit<Traits, "audit">;
  /** The hint in the form. It is also the text of the API and of the option, unless these have their own. */
  help: string;
  api?: string;
  /** `line`: the label in `endpoints show`. Null: it has no line. */
  option?: { about?: string; value?: string; line?: string | null };
  /** Default: `general`. */
  section?: Exclude<Section, "channels">;
  /** The form's two choices, as text → words. The empty text is the default. Default: `{ off: "Off", on: "On" }`. */
  choices?: { [Text in "on" | "off" | "true" | "false" | ""]?: string };
}

type Column<Default> = z.ZodOptional<z.ZodLiteral<Default extends true ? false : true>>;

function flag<Default extends boolean>(
  declared: Flag & { default: Default },
): Flag & { column: Column<Default> } {
  return { ...declared, column: z.literal(!declared.default).optional() as Column<Default> };
}

export const FLAGS = {
  catch_up: flag({
    default: true,
    label: "After an outage",
    traits: { change: null, feature: "delivery_settings", kinds: "all", since: null },
    help: "An extra attempt when the endpoint succeeds again. It uses none of the scheduled ones.",
    api: "Whether waiting retries are sent early when the endpoint succeeds again after an outage. " +
      "They use up no scheduled attempt. Default: true.",
    option: {
      value: "on|off",
      about: "send waiting retries early when it recovers from an outage (default on)",
      line: "catch-up",
    },
    section: "retries",
    choices: { "": "Retry as soon as it recovers", off: "Keep the retry schedule" },
  }),
  svix_headers: flag({
    default: false,
    label: "Header names",
    traits: { change: "format", feature: "request_format", kinds: "headers", since: null },
    help: "Receivers written for Svix read svix-id, svix-timestamp and svix-signature.",
    api:
      "Requests also have `svix-id`, `svix-timestamp` and `svix-signature`, with the values of `webhook-*`. " +
      "The default is false, unless the tenant's `policy.endpoint_defaults` has another.",
    option: {
      about: "also send svix-id, svix-timestamp and svix-signature (default: the tenant's, else off)",
    },
    section: "format",
    choices: { false: "webhook-*", true: "webhook-* and svix-*" },
  }),
  delivery_control: flag({
    default: false,
    label: "Delivery control",
    traits: { change: null, feature: "delivery_settings", kinds: "receiver", since: null },
    help:
      "With the response header webhook-delivery, the receiver can end an event's retries or disable the endpoint.",
    api:
      "Whether the response header `webhook-delivery` is obeyed: `abort-message` ends a delivery's retries, " +
      "and `disable` disables the endpoint. Default: false.",
    option: { about: "obey the response header webhook-delivery (default off)" },
    section: "receiver",
  }),
  keep_successful_responses: flag({
    default: false,
    label: "Stored responses",
    traits: { change: null, feature: "delivery_settings", kinds: "all", since: null },
    help: "A response is stored encrypted, with its headers and the first 2 KB of its body.",
    api:
      "Whether the responses to successful attempts are stored too, like those to failed attempts. Default: false.",
    option: {
      about: "also store the responses to successful attempts (default off)",
      line: "keep successes",
    },
    section: "retries",
    choices: { off: "Failures only", on: "Failures and successes" },
  }),
};
export type FlagName = keyof typeof FLAGS;

export const flagColumns = Object.fromEntries(
  Object.entries(FLAGS).map(([name, { column }]) => [name, column]),
) as { [Name in FlagName]: (typeof FLAGS)[Name]["column"] };
