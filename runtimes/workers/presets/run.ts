/**
 * One run of a built-in template in this isolate. It uses the modules that run inside QuickJS, so that it gives the same
 * bytes. There they replace built-in functions. Here what they would define is handed to the template, and no global changes.
 */
import type { CodeOrder, CodeResult } from "../../../lib/runtime/ports.ts";
import installCaller from "../../../lib/runtime/sandbox/guest/caller.js";
import installNumbers from "../../../lib/runtime/sandbox/guest/numbers.js";
import { MAX_CODE_ERROR_CHARS } from "../../../lib/runtime/sandbox/limits.ts";
import type { EventNumbers } from "../../../lib/runtime/sandbox/numbers/event_numbers.ts";

/** A member of `compiled.js`. `hooks` are those of `numbers/instrument.ts`. */
export type Template = (json: unknown, hooks: unknown) => (event: unknown) => unknown;

const same = (value: unknown): unknown => value;
/** For an event whose numbers JavaScript prints as they are written. */
const NO_HOOKS = {
  text: same,
  computed: same,
  stored: same,
  textAfter: (_: unknown, value: unknown) => value,
};

/** @param digits of the order's event, with the template's `copies` */
export function runTemplate(template: Template, order: CodeOrder, digits: EventNumbers | null): CodeResult {
  const { maxBytes, bare = false } = order;
  const defined = new Map<unknown, Record<string, unknown>>();
  const shared = {
    parse: JSON.parse,
    stringify: JSON.stringify,
    URL,
    URLSearchParams,
    define: (target: unknown, members: Record<string, unknown>) => defined.set(target, members),
    host: (name: keyof HostCalls, value: never, field: string) => hostCallsOf(digits!)[name](value, field),
  };
  installNumbers(shared);
  const caller = installCaller(shared, { maxErrorChars: MAX_CODE_ERROR_CHARS });
  try {
    caller.prepare(JSON.stringify({ maxBytes, bare, spelled: digits?.values }));
    const transform = template(defined.get(JSON) ?? JSON, defined.get(globalThis)?.__pylota ?? NO_HOOKS);
    caller.start({ default: transform }, digits?.event ?? order.event);
    const answer: string = caller.answer(), [headers = "", rest = "", body = ""] = answer.split("\n", 3);
    if (answer.startsWith("!")) return { kind: "failed", error: headers.slice(1) };
    return { kind: "made", headers, rest, body: digits?.restoreJson(body, "body") ?? body };
  } catch (error) {
    return { kind: "failed", error: (error as Error).message };
  }
}

type HostCalls = ReturnType<typeof hostCallsOf>;

/** Those of `host/host_calls.ts` that the templates reach. */
const hostCallsOf = (digits: EventNumbers) => ({
  numberText: (value: number, name: string): string => digits.textOf(value, name),
  computed: (value: number): void => digits.noteComputed(value),
  restoreJson: (json: string): string => digits.restoreJson(json),
});
