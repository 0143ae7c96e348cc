/** Validates a JSON text piece by piece (L1), and picks a few fields from it without parsing the rest. */
import { pieceMs, type Run } from "../large.ts";
import { grammarValidator } from "../opaque_payload.ts";
import { keyAt } from "./open_keys.ts";
import { JsonFault } from "./tokens.ts";
import { type MemberListener, Validator } from "./validator.ts";

/** By path. A string is decoded, and a number keeps its digits. Other values are left out. */
export type Fields = Map<string, string>;

/**
 * @param paths such as `.event.type`
 * @returns null unless the text is JSON. `isStrict`: `readJson` would accept it as an envelope's data
 */
export async function findFields(
  text: string,
  paths: readonly string[],
  run: Run,
): Promise<{ fields: Fields; isStrict: boolean } | null> {
  const names = paths.map((path) => path.split(".", 2)[1]!), members = new Map<string, string>();
  const listener: MemberListener = {
    level: 1,
    found(at, from, to) {
      const name = keyAt(read, at);
      if (names.includes(name)) members.set(name, text.slice(from, to));
    },
  };
  let read = text;
  const passes = async (validator: Validator): Promise<boolean> => {
    read = validator.text;
    try {
      while (await run(pieceMs(text), () => validator.advance() !== null));
      return true;
    } catch (error) {
      if (error instanceof JsonFault) return false;
      throw error;
    }
  };
  const isStrict = await passes(new Validator(text, 1, listener));
  if (!isStrict && !await passes(await grammarValidator(text, listener, run))) return null;
  const fields: Fields = new Map();
  for (const [i, path] of paths.entries()) {
    const member = members.get(names[i]!), rest = path.slice(names[i]!.length + 1);
    const value = member &&
      (rest ? (await findFields(member, [rest], run))?.fields.get(rest) : scalarOf(member));
    if (value) fields.set(path, value);
  }
  return { fields, isStrict };
}

const scalarOf = (json: string): string | undefined =>
  json[0] === '"' ? JSON.parse(json) : /^[-\d]/.test(json) ? json : undefined;
