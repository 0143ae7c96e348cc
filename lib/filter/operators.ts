/** The operators of a filter that compare a value with their operand. Pure. */

/** Counts work, about one step for each value that is looked at. @throws when a filter has taken too many. */
export type Spend = (steps: number) => void;
/** `value` is undefined where the field is missing. */
export type Test<T = unknown> = (operand: T, value: unknown, spend: Spend) => boolean;
/** A test, and the operand in the form that it takes. Or what the operand must be. */
type Operator = (operand: unknown) => [Test<never>, unknown] | string;

/** `startsWith` and `endsWith` go through a text more slowly than `===` and `indexOf`. */
const EDGE_CHARS_PER_STEP = 12, COMPARED_CHARS_PER_STEP = 32, STEPS_PER_KEY = 10;

export const isPlain = (value: unknown): boolean => typeof value !== "object" || value === null;
export const isObject = (value: unknown): value is Record<string, unknown> =>
  !isPlain(value) && !Array.isArray(value);

const DECIMAL = /^[+-]?\d{1,40}(\.\d{1,40})?$/;

/** A number, or the one that a string such as `"250.00"` holds. */
export function decimalOf(value: unknown): number | undefined {
  if (typeof value === "number") return value;
  return typeof value === "string" && DECIMAL.test(value) ? Number(value) : undefined;
}

const ELEMENT_TESTS = new WeakSet<Test<never>>();

/** Whether `orAnElement` has made the test. */
export const looksAtElements = (test: Test<never>): boolean => ELEMENT_TESTS.has(test);

/** Of a list, one element has to pass. */
export function orAnElement<T>(test: Test<T>): Test<T> {
  ELEMENT_TESTS.add(passes);
  return passes;

  function passes(operand: T, value: unknown, spend: Spend): boolean {
    if (!Array.isArray(value)) return test(operand, value, spend);
    for (let i = 0; i < value.length; i++) {
      spend(1);
      if (passes(operand, value[i], spend)) return true;
    }
    return false;
  }
}

function spendOn(compared: unknown, spend: Spend): void {
  if (typeof compared === "string") spend(Math.floor(compared.length / COMPARED_CHARS_PER_STEP));
}

const isSame: Test = (operand, value, spend) => {
  spendOn(operand, spend);
  if (isPlain(operand) || isPlain(value)) return operand === value;
  if (Array.isArray(operand) && Array.isArray(value)) {
    return operand.length === value.length &&
      operand.every((one, i) => (spend(1), isSame(one, value[i], spend)));
  }
  if (!isObject(operand) || !isObject(value)) return false;
  const names = Object.keys(operand), { length } = Object.keys(value);
  spend(STEPS_PER_KEY * (names.length + length));
  return names.length === length &&
    names.every((name) => Object.hasOwn(value, name) && isSame(operand[name], value[name], spend));
};
export const isOrHolds = orAnElement(isSame);
const equals: Operator = (operand) => [isSame, operand];

function ranks(holds: <T>(value: T, operand: T) => boolean): Operator {
  const test = orAnElement((operand, value, spend) => {
    spendOn(operand, spend);
    return typeof value === typeof operand && holds(value, operand);
  });
  return (operand) =>
    typeof operand === "number" || typeof operand === "string"
      ? [test, operand]
      : "must be a number or a string";
}

const stepsOfEdge = (text: string): number => 1 + Math.floor(text.length / EDGE_CHARS_PER_STEP);

function edge(holds: (value: string, text: string) => boolean): Operator {
  const test = orAnElement<string[]>((texts, value, spend) =>
    typeof value === "string" && texts.some((text) => {
      spend(stepsOfEdge(text));
      return holds(value, text);
    })
  );
  return (operand) => {
    const texts = [operand].flat();
    return texts.every((text) => typeof text === "string")
      ? [test, texts]
      : "must be a string or a list of strings";
  };
}

const isOneOf = orAnElement<Set<unknown>>((
  wanted,
  value,
  spend,
) => (spendOn(value, spend), wanted.has(value)));

/** The only values other than lists that pass a test. Null: it is no test for equality with plain values. */
export function valuesPassing(test: Test<never>, operand: unknown): unknown[] | null {
  if (test === isOneOf) return [...operand as Set<unknown>];
  return (test === isOrHolds || test === isSame) && isPlain(operand) ? [operand] : null;
}

const contains: Test = (operand, value, spend) => {
  if (Array.isArray(value)) return isOrHolds(operand, value, spend);
  if (typeof value !== "string" || typeof operand !== "string") return false;
  if (operand === "") return true;
  spendOn(value, spend);
  // Not `includes`: it may take quadratic time, and does not tell.
  for (let at = -1; (at = value.indexOf(operand[0]!, at + 1)) >= 0;) {
    spend(stepsOfEdge(operand));
    if (value.startsWith(operand, at)) return true;
  }
  return false;
};

const isIn: Operator = (operand) => {
  if (![operand].flat().every(isPlain)) {
    return "must be a list of strings, numbers, booleans or null, or one of them";
  }
  return Array.isArray(operand) ? [isOneOf, new Set(operand)] : [contains, operand];
};

const isThere: Test = (operand, value) => (value !== undefined) === operand;
const exists: Operator = (operand) =>
  typeof operand === "boolean" ? [isThere, operand] : "must be true or false";

/** A field that is missing passes neither an operator nor its opposite. */
const fails: Test<[Test, unknown]> = ([test, operand], value, spend) =>
  value !== undefined && !test(operand, value, spend);
const opposite = (operator: Operator): Operator => (operand) => {
  const made = operator(operand);
  return typeof made === "string" ? made : [fails, made];
};

export const OPERATORS: ReadonlyMap<string, Operator> = new Map([
  ["$eq", equals],
  ["$neq", opposite(equals)],
  ["$gt", ranks((value, operand) => value > operand)],
  ["$gte", ranks((value, operand) => value >= operand)],
  ["$lt", ranks((value, operand) => value < operand)],
  ["$lte", ranks((value, operand) => value <= operand)],
  ["$in", isIn],
  ["$nin", opposite(isIn)],
  ["$startsWith", edge((value, text) => value.startsWith(text))],
  ["$endsWith", edge((value, text) => value.endsWith(text))],
  ["$exists", exists],
  ["$exist", exists], // as Outpost spells it
]);
