/** Maps what the API refused to the fields of a form. */
import { MAX_CHANNEL_CHARS } from "../../../../../lib/events/channels.ts";
import { ApiError } from "../../../../../lib/errors.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../../../lib/events/type_names.ts";
import { plainSettings } from "../../../../../actors/accounts/endpoints/settings/all.ts";
import { unknownType } from "../../../../../actors/event_types/catalogue.ts";
import { fieldErrorsOf } from "../../../field_errors.ts";
import { plural } from "../../../format.ts";
import { AUTH_FIELDS } from "../../authentication/auth_fields.tsx";
import { LEGACY_FIELDS } from "./legacy.tsx";

/** The field of the form a path of the API belongs to. */
const FIELDS: Record<string, string> = {
  identity_ids: "identities",
  signature_versions: "v1a",
  ...AUTH_FIELDS,
  ...LEGACY_FIELDS,
};

/**
 * What the API refused, by the field of the form. Throws on what no form can mend.
 * @param events as they were sent. The form shows no indexes, so an error names its entry.
 * @param channels likewise
 */
export function refusedBy(
  thrown: unknown,
  events: readonly string[] = [],
  channels: readonly string[] = [],
): { title: string; errors: Map<string, string> } {
  if (!(thrown instanceof ApiError) || thrown.status >= 500 || thrown.status === 404) throw thrown;
  const errors = new Map<string, string>();
  for (const { path, message } of fieldErrorsOf(thrown)) {
    const root = path.split(".")[0]!, own = FIELDS[path], id = own ?? FIELDS[root] ?? root;
    if (errors.has(id)) continue;
    const type = root === "events" ? events[Number(path.split(".")[1])] : undefined;
    const channel = root === "channels" ? channels[Number(path.split(".")[1])] : undefined;
    if (channel !== undefined) {
      errors.set(id, `${JSON.stringify(channel.slice(0, MAX_CHANNEL_CHARS))} ${message}`);
    } else if (type === undefined) {
      errors.set(
        id,
        own || path === root || root in plainSettings("retries") ? message : `${path}: ${message}`,
      );
    } else {
      const name = JSON.stringify(type.slice(0, MAX_TYPE_NAME_CHARS));
      errors.set(id, message.startsWith(unknownType(type)) ? message : `${name} ${message}`);
    }
  }
  if (thrown.details?.field === "external_id") errors.set("external_id", "belongs to another endpoint");
  return {
    title: thrown.code === "invalid_request"
      ? "Not saved. Correct the marked fields."
      : thrown.code === "webhook_limit_reached"
      ? `Not saved. The limit of ${plural(Number(thrown.details?.limit), "endpoint")} is reached.`
      : `${thrown.message} ${thrown.fix}`,
    errors,
  };
}
