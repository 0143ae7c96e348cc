/** Writes JSON values as YAML that `read_documents.ts` reads back unchanged, also after a terminal has printed it. */
import { Document, type ScalarTag, visit } from "yaml";
import { visible } from "../../clients/cli/text.js";
import { isMapping } from "../../lib/json/exact_numbers.ts";
import { isObject } from "../../lib/json_schema/run.ts";

const exactNumbers: ScalarTag = {
  tag: "tag:yaml.org,2002:float",
  default: true,
  identify: (value) => isObject(value) && !isMapping(value),
  resolve: (text) => text,
  stringify: ({ value }) => JSON.stringify(value),
};

/** Without quotes these would be a merge key, look like a pasting mistake, or lose white space in an editor. */
const NEEDS_QUOTES = /^<<$|^[“„‘\s]|[^\S\n](\n|$)|\n\n$/;

export function writeYaml(value: unknown): string {
  const document = new Document(value, {
    aliasDuplicateObjects: false,
    compat: "yaml-1.1",
    customTags: (tags) => [exactNumbers, ...tags],
  });
  visit(document, {
    Scalar(_, node) {
      const { value } = node;
      if (typeof value === "string" && (NEEDS_QUOTES.test(value) || visible(value) !== value)) {
        node.type = "QUOTE_DOUBLE";
      }
    },
  });
  return visible(document.toString({ lineWidth: 0, blockQuote: "literal", doubleQuotedAsJSON: true }));
}
