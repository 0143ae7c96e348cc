/**
 * Serializes an application's values. A `Set` becomes an array and a `Map` an object, where `JSON.stringify` writes `{}`.
 * Any other value whose content JSON would lose is refused.
 */
import { refuseSurplusArguments } from "./call_checks.js";
import { warnOnce } from "./warnings.js";

const PLAIN_KINDS = new Set(["Object", "Array", "Null", "Undefined", "String", "Number", "Boolean"]);

/**
 * `jsonOf` for applications.
 * @param {unknown} value
 * @returns {string | undefined}
 */
export function stringify(value) {
  refuseSurplusArguments("stringify()", arguments, 1);
  return jsonOf(value);
}

/**
 * @param {unknown} value
 * @returns {string | undefined}
 * @throws TypeError that names the field
 */
export function jsonOf(value) {
  /** Each collection is converted once, so that `JSON.stringify` notices a cycle through it. */
  const converted = new Map();
  /** The objects and arrays inside a collection. A bigint in one of them becomes text. */
  const collected = new Set();
  try {
    return JSON.stringify(value, function (name, inner) {
      if (typeof inner === "string") return wellFormed(inner);
      if (typeof inner === "bigint" && collected.has(this)) return String(inner);
      if (isCollection(inner)) {
        if (!converted.has(inner)) converted.set(inner, contentOf(inner, fieldOf(this, name)));
        collected.add(converted.get(inner));
        return converted.get(inner);
      }
      const loss = describeLoss(inner, this[name]);
      if (loss !== undefined) throw new TypeError(`${fieldOf(this, name)} is ${loss}`);
      if (collected.has(this)) collected.add(inner);
      return inner;
    });
  } catch (error) {
    throw new TypeError(`Cannot write this as JSON: ${String(error?.message).split("\n")[0]}.`, {
      cause: error,
    });
  }
}

/**
 * @param {any} value after its `toJSON`
 * @param {any} original before it
 * @returns {string | undefined} what the value is and what to do, if JSON would lose its content
 */
function describeLoss(value, original) {
  if (typeof value === "number") return Number.isFinite(value) ? undefined : `${value}. Send null or text`;
  if (typeof value === "bigint") return "a bigint. Send it as text";
  if (value === null) {
    // The second method is Luxon's. Day.js and Moment have the first.
    const isDate = typeof (original?.toISOString ?? original?.toISO) === "function";
    return isDate ? "an invalid Date. Send a valid one, or null" : undefined;
  }
  if (typeof value?.then === "function") return "a promise. Await it first";
  const kind = kindOf(value);
  if (kind === "Error") return "an Error. Send its message, or the fields that receivers need";
  if (typeof value === "function") return "a function. Send its result, or leave it out";
  if (!PLAIN_KINDS.has(kind) && Object.keys(value).length === 0) {
    return `of type ${kind}, whose content JSON leaves out. Convert it to an object, an array or text`;
  }
  if (kind === "Object" && isInstance(value) && Object.keys(value).length === 0) {
    return "an instance of a class without public fields. Give the class a toJSON method";
  }
  return undefined;
}

/**
 * A Map's properties, as from `map[key] = value`, are kept: `JSON.stringify` writes them too.
 * @param {any} collection a Set or a Map
 * @param {string} field
 */
function contentOf(collection, field) {
  if (kindOf(collection) === "Set") {
    if (Object.keys(collection).length === 0) return [...collection];
    throw new TypeError(`${field} is a Set with properties, which an array lacks. Convert it to an object`);
  }
  const properties = Object.entries(collection).filter(([key]) => !collection.has(key));
  const entries = [...properties, ...collection].map(([key, value]) => [key?.toJSON?.() ?? key, value]);
  if (entries.every(([key]) => Object(key) !== key)) {
    const members = Object.fromEntries(entries.map(([key, value]) => [wellFormed(String(key)), value]));
    if (Object.keys(members).length === entries.length) return members;
  }
  throw new TypeError(`${field} is a Map whose keys are not distinct texts. Send its pairs: [...map]`);
}

/**
 * The instance of a class may hold all its content in private fields, behind getters.
 * @param {object} value
 */
const isInstance = (value) => Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) !== null;
/**
 * Unlike `instanceof`, it knows the values of another realm, such as a test runner's.
 * @param {unknown} value
 */
export const kindOf = (value) => Object.prototype.toString.call(value).slice(8, -1);
/** @param {unknown} value */
const isCollection = (value) => typeof value === "object" && ["Set", "Map"].includes(kindOf(value));
/**
 * Half an emoji, as `slice` may leave it, is no character. It becomes U+FFFD, as in any UTF-8 that JavaScript writes.
 * @param {string} text
 */
const wellFormed = (text) =>
  text.replace(/\p{Surrogate}/gu, () => {
    warnOnce("A string has half of a surrogate pair, which is sent as U+FFFD. Cut text between characters.");
    return "\uFFFD";
  });
/** @type {(holder: unknown, name: string) => string} */
const fieldOf = (holder, name) => Array.isArray(holder) ? "an array's element" : name || "data";
