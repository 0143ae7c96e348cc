/** Writes the outcome of each call to `outcomes.jsonl`, with what the call printed. */
import { appendFileSync, writeFileSync } from "node:fs";
import process from "node:process";

writeFileSync("outcomes.jsonl", "");
let streams = { stdout: "", stderr: "" };
const firstLine = (words) => `${words.join(" ").split("\n")[0]}\n`;
console.log = console.info = (...words) => streams.stdout += firstLine(words);
console.error = (...words) => streams.stderr += firstLine(words);
console.warn = (...words) => streams.stderr += `warning: ${firstLine(words)}`;
process.removeAllListeners("warning").on("warning", (warning) => console.warn(warning.message));

function describe(error) {
  const classes = [];
  for (let one = Object.getPrototypeOf(error); one !== null; one = Object.getPrototypeOf(one)) {
    classes.push([one.constructor.name, true]);
  }
  return { ...error, name: error.name, message: error.message, instanceOf: Object.fromEntries(classes) };
}

/** @param kind `valid`, `invalid` or `check`, as in `compare/outcome.ts` */
export async function record(call, work, kind = "valid") {
  let result, failed = false;
  streams = { stdout: "", stderr: "" };
  try {
    result = await work();
  } catch (error) {
    [result, failed] = [describe(error), true];
  }
  const outcome = { call, kind, failed, result: result === undefined ? "undefined" : result, streams };
  appendFileSync("outcomes.jsonl", `${JSON.stringify(outcome)}\n`);
  return result;
}
