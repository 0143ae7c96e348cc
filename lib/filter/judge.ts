/**
 * What a filter says of an event's data. Pure. It takes a bounded number of steps (L1), and reads no clock: so fan-out, replay and trace
 * come to the same verdict on any machine.
 *
 *   { "amount": { "$gte": 100 }, "country": { "$in": ["de", "fr"] } }   says no with   {"amount":{"$gte":100}}
 */
import { decimalOf, isObject, orAnElement, type Spend, type Test } from "./operators.ts";

/** `clause`: the JSON of the part that said no. It holds nothing of the event. */
export type FilterVerdict = { rule: "filter"; clause: string } | { rule: "filter_too_costly" } | null;

/** A part of a filter as it was written. */
export interface Source {
  within: Source | null;
  name: string;
  json: unknown;
}

/** The same, compiled. It is data: a thousand filters of closures do not fit the processor's cache. */
export interface Clause {
  /** Under `fields`: the one that it is about. */
  field: string;
  /** `all`, `fields`: the operand is a list of clauses that all have to pass, the value or each its field of it. */
  test: Test<never> | "all" | "fields";
  operand: unknown;
  source: Source;
  /** Made when it first says no. */
  verdict: FilterVerdict;
}

/** Of one filter for one event: some milliseconds. */
export const MAX_FILTER_STEPS = 100_000;
const STEPS_PER_DECIMAL = 5;
const TOO_COSTLY = { rule: "filter_too_costly" } as const;

export class Judge {
  /** Of all its verdicts. */
  steps = 0;
  #limit = 0;
  readonly #spend: Spend = (steps) => {
    if ((this.steps += steps) > this.#limit) throw TOO_COSTLY;
  };

  verdict(filter: Clause, data: unknown): FilterVerdict {
    this.#limit = this.steps + MAX_FILTER_STEPS;
    try {
      const no = refusal(filter, data, this.#spend);
      return no && (no.verdict ??= { rule: "filter", clause: textOf(no.source, no.source.json) });
    } catch (error) {
      if (error !== TOO_COSTLY) throw error;
      return TOO_COSTLY;
    }
  }
}

/** The clause that says no, or null. */
function refusal(clause: Clause, value: unknown, spend: Spend): Clause | null {
  spend(1);
  const { test, operand } = clause;
  if (typeof test === "function") return test(operand as never, value, spend) ? null : clause;
  if (test === "fields" && !isObject(value)) {
    return Array.isArray(value) && anElementPasses(clause, value, spend) ? null : clause;
  }
  for (const part of operand as Clause[]) {
    const no = refusal(
      part,
      test === "all" ? value : fieldOf(value as Record<string, unknown>, part.field),
      spend,
    );
    if (no !== null) return no;
  }
  return null;
}

const fieldOf = (object: Record<string, unknown>, name: string) =>
  Object.hasOwn(object, name) ? object[name] : undefined;
const passes: Test<Clause> = (clause, value, spend) => refusal(clause, value, spend) === null;
const anElementPasses = orAnElement(passes);
export const ifListAnElementPasses: Test<Clause> = (clause, value, spend) =>
  !Array.isArray(value) || anElementPasses(clause, value, spend);
export const passesNot: Test<Clause> = (clause, value, spend) => !passes(clause, value, spend);
export const passesOne: Test<Clause[]> = (clauses, value, spend) =>
  clauses.some((one) => passes(one, value, spend));
export const passesAsNumber: Test<Clause> = orAnElement((clause, value, spend) => {
  spend(STEPS_PER_DECIMAL);
  const number = decimalOf(value);
  return number !== undefined && passes(clause, number, spend);
});
export const holdsEach: Test<Clause[]> = (clauses, list, spend) =>
  Array.isArray(list) && clauses.every((clause) => list.some((element) => passes(clause, element, spend)));

/** The filter with nothing but this part. */
const textOf = ({ within, name }: Source, json: unknown): string =>
  within === null
    ? JSON.stringify(json)
    : textOf(within, Array.isArray(within.json) ? [json] : { [name]: json });
