/** Reads a webhook's `deprecated`, group and feature flags, for `types push` and for the import route. */
import { isText } from "../../../lib/json_schema/run.ts";
import { LABEL, MAX_FEATURE_FLAGS, MAX_LABEL_CHARS } from "../labels.ts";
import { WebhookFault } from "./resolver.ts";
import type { WebhookOperation } from "./webhooks.ts";

/** A field is absent if the document does not state it. */
export interface WebhookLabels {
  deprecated?: boolean;
  group?: string;
  feature_flags?: string[];
}

const INTERNAL_FLAG = "internal";

export const isLabel = (value: unknown): value is string =>
  isText(value) && value.length <= MAX_LABEL_CHARS && LABEL.test(value);

const asLabel = (value: unknown): string =>
  (isText(value) ? value : JSON.stringify(value)).replace(/[^\w.-]/g, "_").slice(0, MAX_LABEL_CHARS) || "_";

/**
 * @param repairs invalid labels get a warning, since `types push` has always taken such files. An invalid flag is
 * respelled and never dropped: without it, every customer would see the type
 * @throws WebhookFault
 */
export function labelsOfWebhook(
  { labelled }: WebhookOperation,
  warn: (message: string) => void,
  repairs = false,
): WebhookLabels {
  const stated = (key: string): unknown =>
    labelled.map((place) => place.at(key).value).find((value) => value !== undefined && value !== null);
  const deprecated = stated("deprecated"), group = stated("x-svix-group-name");
  const given = stated("x-svix-feature-flags") ?? stated("x-svix-feature-flag"),
    written = [given ?? []].flat();
  const flags = repairs ? written.slice(0, MAX_FEATURE_FLAGS).map(asLabel) : written;
  if (written.some((flag, i) => flag !== flags[i])) {
    warn(
      `gets the feature flags ${
        flags.join(", ")
      }: a type has at most ${MAX_FEATURE_FLAGS}, of letters, digits and . _ -`,
    );
  }
  const hasInvalidGroup = group !== undefined && !isLabel(group);
  if (!flags.every(isLabel) || hasInvalidGroup && !repairs) {
    throw new WebhookFault("has a group name or feature flag that is not letters, digits and . _ -");
  }
  if (flags.length > MAX_FEATURE_FLAGS) {
    throw new WebhookFault(`has more than ${MAX_FEATURE_FLAGS} feature flags`);
  }
  if (hasInvalidGroup) warn("has a group name that is ignored: it is not letters, digits and . _ -");
  if (deprecated !== undefined && typeof deprecated !== "boolean") {
    warn('has a "deprecated" that is ignored: it is neither true nor false');
  }
  // Only a feature flag hides a type from customers.
  const isInternal = flags.length === 0 && ["x-internal", "x-hidden"].some((key) => stated(key) === true);
  return {
    ...typeof deprecated === "boolean" && { deprecated },
    ...isLabel(group) && { group },
    ...given !== undefined && { feature_flags: [...new Set(flags)] },
    ...isInternal && { feature_flags: [INTERNAL_FLAG] },
  };
}
