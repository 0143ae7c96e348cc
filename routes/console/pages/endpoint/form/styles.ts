/** The rules that hide the fields of other choices. The fields stay in the form, so they keep their text without a script. */
import { DESTINATION_KINDS } from "../../../../../lib/destinations/kinds.ts";
import { AUTH_TYPES } from "./auth_methods.ts";

const rulesFor = (field: string, values: readonly string[]): string[] =>
  values.map((value) =>
    `main:has(#${field} [value="${value}"]:checked) .when[data-${field}]:not([data-${field}~="${value}"]) { display: none; }`
  );

export const choiceStyles: string = [
  ...rulesFor("kind", Object.keys(DESTINATION_KINDS)),
  ...rulesFor("auth", ["", ...AUTH_TYPES]),
].join("\n");
