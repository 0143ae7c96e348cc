/** Reads a user's JSON or YAML into values with exact numbers (`exact_numbers.ts`). */
import type { FieldError } from "../../lib/errors.ts";
import { jsonProblem, withDigits } from "../../lib/json/json.ts";
import { positionIn } from "../../lib/text/text_position.ts";
import { Refused } from "../command.ts";
import { fileName, readText } from "./read_file.ts";
import type { Loss } from "./yaml_losses.ts";

export interface ParsedFile {
  path: string;
  text: string;
  /** One in JSON, one or more in YAML. */
  documents: unknown[];
  losses: Loss[];
}

/** @param code of the refusal @throws Refused */
export async function readDocuments(path: string, code = "invalid_types"): Promise<ParsedFile> {
  const text = await readText(path), losses: Loss[][] = [];
  const refused = (problem: string) =>
    new Refused(code, `Cannot read ${fileName(path)}: it ${problem}.`, "Correct the file.");
  if (text.trim() === "") throw refused("is empty");
  if (text.trimStart().startsWith("```")) throw refused("begins with a Markdown code fence (```)");
  let documents: unknown[];
  try {
    if (isYaml(path, text)) {
      // The YAML library is loaded only here, so no other command pays for it.
      const { parseYaml } = await import("../../actors/event_types/openapi/parse_yaml.ts");
      const { findLosses } = await import("./yaml_losses.ts");
      documents = parseYaml(text, (root) => losses.push(findLosses(root, text)));
    } else documents = [parseJsonFile(text)];
  } catch (error) {
    throw error instanceof SyntaxError ? refused(error.message) : error;
  }
  if (documents.length === 0) throw refused("is empty except for comments");
  return { path, text, documents, losses: losses.flat() };
}

export const lossWarning = ({ keys, offset, message }: Loss, text: string): FieldError => ({
  path: `${positionIn(text, offset)}: ${keys.join(".")}`,
  message,
});

/** Generated OpenAPI documents have many blank values, so a file of types may have those outside its rules. */
export const isRefusedInTypes = ({ isCompared, mayBeMeant, dropsText }: Loss): boolean =>
  !mayBeMeant && (isCompared || dropsText);

/** By the rules of a request's body, so a duplicate key is refused. @throws SyntaxError with line and column */
function parseJsonFile(text: string): unknown {
  const problem = jsonProblem(text);
  if (problem !== null) throw new SyntaxError(problem);
  return withDigits(text);
}

/**
 * The extension decides. Without a known one, as for standard input, a text that begins like JSON is JSON.
 * Faulty JSON is often valid YAML with another meaning, so YAML is never a second attempt.
 */
function isYaml(path: string, text: string): boolean {
  if (/\.ya?ml$/i.test(path)) return true;
  return !/\.json[c5]?$/i.test(path) && !/^\s*([[{]|\/[/*])/.test(text);
}
