/** Validates a JSON text piece by piece (L1), and picks a few fields from it without parsing the rest. */
import { pieceMs, type Run } from "../large.ts";
import { grammarValidator } from "../opaque_payload.ts";
import { JsonFault } from "./fault.ts";
import { keyAt } from "./open_keys.ts";
import { IN_ARRAY, type MemberListener, Validator } from "./validator.ts";

/** By path. A string is decoded, and a number keeps its digits. Other values are left out. */
export type Fields = Map<string, string>;

/** As the last part of a path, this stands for the name of the first member whose value is an object. */
const FIRST_OBJECT = "{name}";
const INDEX = /^\d+$/;

/**
 * @param paths such as `.event.type`. A number selects a list's item, as in `.items.0.id`
 * @returns null unless the text is JSON. `isStrict`: `readJson` would accept it as an envelope's data
 */
export async function findFields(
  text: string,
  paths: readonly string[],
  run: Run,
): Promise<{ fields: Fields; isStrict: boolean } | null> {
  const byName = Map.groupBy(paths, (path) => path.split(".", 2)[1]!), members = new Map<string, string>();
  const fields: Fields = new Map();
  const isStrict = await scanMembers(text, run, (name, from, to) => {
    if (byName.has(name)) members.set(name, text.slice(from, to));
    if (text[from] === "{" && byName.has(FIRST_OBJECT) && fields.size === 0) {
      fields.set(`.${FIRST_OBJECT}`, name);
    }
  });
  if (isStrict === null) return null;
  for (const [name, member] of members) {
    const rests = byName.get(name)!.map((path) => path.slice(name.length + 1)), value = scalarOf(member);
    if (value && rests.includes("")) fields.set(`.${name}`, value);
    const inner = value === undefined && rests.some(Boolean) &&
      await findFields(member, rests.filter(Boolean), run);
    for (const [rest, found] of inner ? inner.fields : []) fields.set(`.${name}${rest}`, found);
  }
  return { fields, isStrict };
}

/**
 * The different values at a path in which a number stands for every item of its list, as in `.entry.0.changes.0.field`.
 * @param most it stops at so many values
 */
export async function findInItems(
  text: string,
  path: string,
  most: number,
  run: Run,
  values: Set<string> = new Set(),
): Promise<Set<string>> {
  const wanted = path.split(".", 2)[1]!, rest = path.slice(wanted.length + 1), members: string[] = [];
  await scanMembers(text, run, (name, from, to) => {
    // A member that is shorter than the rest of the path cannot hold it.
    if (to - from > rest.length && (name === wanted || INDEX.test(wanted) && INDEX.test(name))) {
      members.push(text.slice(from, to));
    }
  });
  for (const member of members) {
    if (values.size >= most) break;
    const value = rest === "" && scalarOf(member);
    if (value) values.add(value);
    else if (rest !== "") await findInItems(member, rest, most, run, values);
  }
  return values;
}

/**
 * Reports the members of the text's own object, or the items of its list under their index. Some may be reported twice.
 * @returns null unless the text is JSON, and else whether it is strict
 */
async function scanMembers(
  text: string,
  run: Run,
  report: (name: string, from: number, to: number) => void,
): Promise<boolean | null> {
  let read = text, items = 0;
  const listener: MemberListener = {
    level: 1,
    hearsItems: true,
    found: (at, from, to) => report(at === IN_ARRAY ? String(items++) : keyAt(read, at), from, to),
  };
  const passes = async (validator: Validator): Promise<boolean> => {
    read = validator.text;
    items = 0;
    try {
      while (await run(pieceMs(text), () => validator.advance() !== null));
      return true;
    } catch (error) {
      if (error instanceof JsonFault) return false;
      throw error;
    }
  };
  if (await passes(new Validator(text, 1, listener))) return true;
  return await passes(await grammarValidator(text, listener, run)) ? false : null;
}

const scalarOf = (json: string): string | undefined =>
  json[0] === '"' ? JSON.parse(json) : /^[-\d]/.test(json) ? json : undefined;
