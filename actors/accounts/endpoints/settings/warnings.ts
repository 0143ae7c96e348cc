/** Settings that are saved as given, but have no effect or a surprising one: for the endpoint's kind, or beside each other. */
import { kindNameOf, kindOf } from "../../../../lib/destinations/kinds.ts";
import { headerFindings } from "../../../../lib/destinations/message_limits.ts";
import type { FieldError } from "../../../../lib/errors.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { openHeaders } from "../credentials/header_changes.ts";
import { namesThrough, type SettingName } from "./all.ts";
import { appliesTo } from "./applicable.ts";
import { isSet } from "./changes.ts";
import { settingConflicts } from "./conflicts.ts";

/** The fields of a request that leave no trace in the row. */
export interface Given {
  secret?: string | undefined;
}

/** Path → message, where there is one. */
const warningsFrom = (messages: Record<string, string | false | null | undefined>): FieldError[] =>
  Object.entries(messages).flatMap(([path, message]) => message ? [{ path, message }] : []);

export async function settingWarnings(
  sealer: Pick<Sealer, "open">,
  row: EndpointRow,
  given: Given = {},
): Promise<FieldError[]> {
  const headers = await openHeaders(sealer, row) ?? {};
  return [
    ...destinationWarnings(row),
    ...headerFindings(row, headers).map(({ path, message }) => ({ path, message })),
    ...unreadSettings(row, given),
    ...settingConflicts(row), // only an earlier release can have stored one
    ...warningsFrom({
      ordering: row.source && row.ordering && "has no effect, because a source's events have no order",
      on_dead: row.on_dead === "stop" && !row.ordering && 'has no effect until ordering is "owner"',
    }),
  ];
}

function destinationWarnings(row: EndpointRow): FieldError[] {
  const { title, configuration } = kindOf(row);
  if (configuration === undefined) return [];
  const { maxTypeChars = Infinity } = configuration,
    resolved = configuration.resolve(row.destination!);
  // An earlier release may have stored fields that are refused now.
  const ofField = "message" in resolved ? resolved : resolved.warning;
  return warningsFrom({
    ...ofField && { [`destination.${ofField.path}`]: ofField.message },
    ordering: "isOrdered" in resolved && resolved.isOrdered && !row.ordering &&
      'is off, so an owner\'s events may reach this FIFO destination out of order. Set it to "owner"',
    events: row.events.some((type) => type.length > maxTypeChars) &&
      `${title} gets only the first ${maxTypeChars} characters of a type's name. The envelope has the whole name`,
  });
}

/** The order of the warnings. A new setting needs no entry. */
const FIRST = "headers auth secret body svix_headers signature_versions legacy_signature".split(" ");

/** `success_statuses` and `tls.ca` are not among these, because this service applies them itself. */
function unreadSettings(row: EndpointRow, { secret }: Given): FieldError[] {
  const { title, readsHeaders } = kindOf(row);
  const exceptions: { [Name in SettingName]?: boolean } = {
    headers: !readsHeaders && row.header_names !== undefined,
    auth: !readsHeaders && row.auth !== undefined,
    url: false, // it follows from a destination
    success_statuses: false,
    secret: Boolean(secret),
    tls: Boolean(row.tls?.client_certificate),
  };
  return [...new Set([...FIRST as SettingName[], ...namesThrough()])]
    .filter((name) => (exceptions[name] ?? isSet(name, row)) && !appliesTo(name, kindNameOf(row), row.url))
    .map((path) => ({
      path,
      message: path === "body"
        ? `does not change the message that the template writes for ${title}`
        : `has no effect, because ${title} does not use it`,
    }));
}
