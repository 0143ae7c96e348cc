/**
 * The fields of Svix's objects that the import has a rule for. Any other field that has a value may limit what an
 * endpoint gets or who sees a type, so it is never passed over. `tests/cli/import/sdk_fields_test.ts` compares these
 * lists with Svix's SDK. Pure.
 */
import { isUnset } from "../../../lib/svix/unset.ts";
import type { Json } from "../../api.ts";

const TIMES = ["createdAt", "updatedAt"];

const KNOWN = {
  application: ["id", "uid", "name", "metadata", "throttleRate", "rateLimit", ...TIMES],
  endpoint: [
    ...["id", "uid", "url", "description", "metadata", "version", "throttleRate", "rateLimit", ...TIMES],
    ...["disabled", "expiry", "eventTypes", "filterTypes", "channels", "channelsQuery", "otherSettings"],
  ],
  headers: ["headers", "sensitive"],
  secret: ["key"],
  event_type: [
    ...[
      "name",
      "description",
      "descriptionTranslations",
      "archived",
      "deprecated",
      "schemas",
      "groupName",
      ...TIMES,
    ],
    ...["featureFlag", "featureFlags", "featureFlagsQuery"],
  ],
};

export const unknownFieldsOf = (model: keyof typeof KNOWN, row: Json): string[] =>
  Object.keys(row).filter((field) => !KNOWN[model].includes(field) && !isUnset(row[field]));
