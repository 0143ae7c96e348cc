/**
 * Rewrites a transformation from before release 0.7.0 into one that sends the same requests under today's rules. Pure.
 *
 * Such code had no errors for slips in its result, sent a `Set`, a `Map` or bytes as `JSON.stringify` does, and did not
 * keep the spelling of numbers. A directive restores the numbers, and `adapter.txt` the rest.
 */
import { PLAIN_NUMBERS } from "../../lib/runtime/sandbox/numbers/directive.ts";
import adapter from "./adapter.txt" with { type: "text" };
import { withDefaultAs } from "./default_export.ts";
import { EARLIER_TEMPLATES } from "./earlier_templates.ts";

/** What `adapter.txt` calls. */
const ORIGINAL = "originalTransform";

const plain = (code: string): string => code.replaceAll("\r\n", "\n").trim();

export function rewriteTransformation(stored: string): string {
  const code = stored.replace(/^#!/, "//");
  let name = ORIGINAL;
  while (code.includes(name)) name += "_";
  // A template needs no adapter, and must keep its text for a host that runs only templates.
  const isTemplate = Object.values(EARLIER_TEMPLATES).some((template) => plain(template) === plain(code));
  const renamed = isTemplate ? null : withDefaultAs(name, code);
  const body = renamed === null ? code : `${renamed.trimEnd()}\n\n${adapter.replace(ORIGINAL, name)}`;
  return `${PLAIN_NUMBERS}\n${body}`;
}
