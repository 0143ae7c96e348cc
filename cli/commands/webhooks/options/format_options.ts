/** An endpoint's `body` and `svix_headers` on the command line. */
import type { OptionGroup } from "../option_group.ts";

export const formatOptions: OptionGroup = {
  options: {
    body: {
      value: "FORM",
      about: "send the envelope, or the event's data alone (default: the tenant's, else envelope)",
      choices: ["envelope", "data"],
    },
    "svix-headers": {
      value: "STATE",
      about: "also send svix-id, svix-timestamp and svix-signature (default: the tenant's, else off)",
      choices: ["on", "off"],
    },
  },
  fields(line) {
    const svix = line.text("svix-headers");
    return { body: line.text("body"), svix_headers: svix === undefined ? undefined : svix === "on" };
  },
  show: ({ body, svix_headers }) => [["body", body], ["svix headers", svix_headers ? "on" : null]],
};
