/** Reads a user's JSON or YAML into values with exact numbers (`exact_numbers.ts`). */
import { jsonProblem } from "../../lib/json/diagnose.ts";
import { Refused } from "../command.ts";
import { parseExact } from "./exact_numbers.ts";
import { fileName, readText } from "./read_file.ts";

/** The file's documents: one in JSON, one or more in YAML. @throws Refused */
export async function readDocuments(path: string): Promise<unknown[]> {
  return await parseDocuments(path, await readText(path), "invalid_types");
}

/** The same for a text that was read already. @param code of the refusal */
export async function parseDocuments(path: string, text: string, code: string): Promise<unknown[]> {
  const refused = (problem: string) =>
    new Refused(code, `Cannot read ${fileName(path)}: it ${problem}.`, "Correct the file.");
  if (text.trim() === "") throw refused("is empty");
  if (text.trimStart().startsWith("```")) throw refused("begins with a Markdown code fence (```)");
  let documents: unknown[];
  try {
    // The YAML library is loaded only here, so no other command pays for it.
    documents = isYaml(path, text)
      ? (await import("../../actors/event_types/openapi/parse_yaml.ts")).parseYaml(text)
      : [parseJsonFile(text)];
  } catch (error) {
    throw error instanceof SyntaxError ? refused(error.message) : error;
  }
  if (documents.length === 0) throw refused("is empty except for comments");
  return documents;
}

/** By the rules of a request's body, so a duplicate key is refused. @throws SyntaxError with line and column */
function parseJsonFile(text: string): unknown {
  const problem = jsonProblem(text);
  if (problem !== null) throw new SyntaxError(problem.message);
  return parseExact(text);
}

/** Faulty JSON is often valid YAML with another meaning, so YAML is never a second attempt. */
function isYaml(path: string, text: string): boolean {
  if (/\.ya?ml$/i.test(path)) return true;
  return !/\.json[c5]?$/i.test(path) && !/^\s*([[{]|\/[/*])/.test(text);
}
