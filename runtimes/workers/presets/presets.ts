/**
 * The `Sandbox` of a host that cannot load code. It runs the built-in templates of this and every earlier release, which are
 * part of the bundle, and refuses any other text. Tenants take turns, and a large event is followed by a rest (L1).
 */
import { readingMs } from "../../../lib/json/large.ts";
import { Gate } from "../../../lib/runtime/budget.ts";
import type { CodeOrder, CodeResult, Sandbox, Timers } from "../../../lib/runtime/ports.ts";
import { Copies } from "../../../lib/runtime/sandbox/numbers/copies.ts";
import { withoutDirective } from "../../../lib/runtime/sandbox/numbers/directive.ts";
import { EventNumbers } from "../../../lib/runtime/sandbox/numbers/event_numbers.ts";
import { numbersIn } from "../../../lib/runtime/sandbox/numbers/json_numbers.ts";
import { isLong } from "../../../lib/runtime/sandbox/numbers/long_numbers.ts";
import * as earlier from "../../../migrations/transformations/compiled.js";
import * as current from "./compiled.js";
import { digestOf, plainText } from "./digest.ts";
import { runTemplate, type Template } from "./run.ts";

/** Numbers of an event for a built-in template, if some have digits that a double does not keep. */
const MAX_METERED_TEMPLATE_NUMBERS = 10_000;
const TEMPLATES: ReadonlyMap<string, Template> = new Map(
  Object.entries({ ...earlier.COMPILED, ...current.COMPILED }),
);
/** By their text, which spares each delivery a digest. */
const known = new Map<string, Template>();
const copiesOf: ReadonlyMap<Template, Copies> = new Map(
  Object.entries({ ...earlier.COPIES, ...current.COPIES }).map((
    [digest, table],
  ) => [TEMPLATES.get(digest)!, Copies.fromTable(table)]),
);

const TOO_MANY_NUMBERS: CodeResult = {
  kind: "failed",
  error:
    `The event has over ${MAX_METERED_TEMPLATE_NUMBERS} numbers, and this service cannot keep the digits of so many. ` +
    "Cancel its delivery, and keep such events from this endpoint with a filter.",
};

/** @param timers of one object. They end with it, while this module may live on in its isolate */
export function presetSandbox(timers: Timers): Sandbox {
  const gate = new Gate(timers);
  return {
    whyNoOwnCode: "Cloudflare Workers cannot load code at run time",
    async run(order, whose) {
      const code = withoutDirective(order.code);
      const template = known.get(plainText(code)) ?? await templateOf(code);
      if (template === undefined) return { kind: "refused" };
      const opened = gate.enter(whose);
      if (opened !== null) await opened;
      try {
        return run(template, order);
      } finally {
        gate.leave(readingMs(order.event?.length ?? 0));
      }
    },
  };
}

async function templateOf(code: string): Promise<Template | undefined> {
  const template = TEMPLATES.get(await digestOf(code));
  if (template !== undefined) known.set(plainText(code), template);
  return template;
}

function run(template: Template, order: CodeOrder): CodeResult {
  const { code, event } = order;
  if (event !== null && hasTooManyNumbers(event)) return TOO_MANY_NUMBERS;
  const digits = event === null ? null : EventNumbers.of(event, code);
  if (digits !== null) digits.copies = copiesOf.get(template)!;
  return runTemplate(template, order, digits);
}

/** Numbers cost little, unless one of them, or an id in a string, has digits that must be restored. */
function hasTooManyNumbers(event: string): boolean {
  if (event.length < 2 * MAX_METERED_TEMPLATE_NUMBERS) return false;
  const numbers = numbersIn(event), ids = event.match(/(?<![\d.])\d{16}/g)?.length ?? 0;
  return Math.max(numbers.length, ids) > MAX_METERED_TEMPLATE_NUMBERS &&
    (ids > 0 || numbers.some((text) => String(Number(text)) !== text || isLong(Number(text))));
}
