/** An event's data from the command line, a file or standard input. It stays text, so numbers keep their digits (O3). */
import { existsSync } from "node:fs";
import { jsonProblem } from "../../lib/json/json.ts";
import { MAX_BODY_BYTES, MAX_ENVELOPE_BYTES } from "../../lib/limits.ts";
import { CommandLineError, type Line, Refused } from "../command.ts";
import { fileName, readText, type SizeLimit, STDIN } from "./read_file.ts";

/** No request holds a larger file. The service judges the exact size. */
const DATA_LIMIT: SizeLimit = {
  bytes: MAX_BODY_BYTES,
  reason: `an event holds at most ${MAX_ENVELOPE_BYTES / 1024} KiB`,
  fix: "Store the content elsewhere and send its URL, or split it into several events.",
};

const ENCODED_TWICE = "is a string that holds JSON, so receivers would get text in place of its fields";

/** @param text one JSON value */
function isEncodedTwice(text: string): boolean {
  if (!text.trimStart().startsWith('"')) return false;
  const inner: string = JSON.parse(text);
  return /^\s*[{[]/.test(inner) && jsonProblem(inner) === null;
}

/** The text of exactly one JSON value, from `given` or `--file`. Undefined: neither is there. @throws CommandLineError, Refused */
export async function readData(line: Line, given: string | undefined): Promise<string | undefined> {
  const file = line.text("file");
  if (file !== undefined) {
    if (given !== undefined) throw new CommandLineError("give DATA or --file, not both");
    return await readJsonFile(file);
  }
  return given === undefined ? undefined : await readValue(given, "DATA", "--file ");
}

/** The text of an event's `versions`, from each `--payload-version NAME=DATA`. @throws CommandLineError, Refused */
export async function readOlderForms(line: Line): Promise<string | undefined> {
  const members = new Map<string, string>();
  for (const given of line.all("payload-version")) {
    const [, name, data] = /^([\w.-]+)=(.+)$/s.exec(given) ?? [];
    if (!name) throw new CommandLineError("--payload-version must be NAME=DATA, such as 2026-04=@old.json");
    if (members.has(name)) throw new CommandLineError(`--payload-version names ${name} twice`);
    members.set(
      name,
      `"${name}":${await readValue(data!, `DATA of ${name}`, `--payload-version ${name}=@`)}`,
    );
  }
  return members.size === 0 ? undefined : `{${[...members.values()].join(",")}}`;
}

/** @param beforeFile what to write before a file's name */
async function readValue(given: string, label: string, beforeFile: string): Promise<string> {
  if (given === STDIN || given.startsWith("@")) return await readJsonFile(given.replace(/^@/, ""));
  const text = given.trim(), problem = jsonProblem(text);
  if (problem === null) {
    if (isEncodedTwice(text)) throw new CommandLineError(`${label} ${ENCODED_TWICE}. Give the JSON itself`);
    return text;
  }
  if (existsSync(given)) {
    throw new CommandLineError(`${label} names a file. To send its content, write ${beforeFile}${given}`);
  }
  throw new CommandLineError(
    `${label} ${problem}. If your shell removes quotes, use ${beforeFile}FILE`,
  );
}

async function readJsonFile(path: string): Promise<string> {
  const text = await readText(path, { limit: DATA_LIMIT });
  const problem = text.trim() === ""
    ? "is empty"
    : jsonProblem(text) ?? (isEncodedTwice(text) ? ENCODED_TWICE : undefined);
  if (problem === undefined) return text;
  throw new Refused(
    "invalid_json",
    `Cannot read ${fileName(path)}: it ${problem}.`,
    "Give the event's data as one JSON value.",
  );
}

/** A request's body with the data as it was written. */
export const bodyWithData = (fields: object, data: string, versions?: string): string =>
  `${JSON.stringify({ ...fields, data: 0 }).slice(0, -"0}".length)}${data}${
    versions ? `,"versions":${versions}` : ""
  }}`;
