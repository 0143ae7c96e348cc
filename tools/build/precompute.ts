/** Evaluates a bundled module that exports only JSON values, and replaces its code and its imports with those values. */
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { escaped } from "./compact.ts";

/** The bundled `cli/commands/descriptions.ts`. */
export const PRECOMPUTED = /^descriptions-\w+\.js$/;

export async function precompute(path: string): Promise<void> {
  const exported = Object.entries(await import(pathToFileURL(path).href)).map(([name, value]) => {
    assert.notEqual(typeof value, "function", `Cannot precompute ${path}: ${name} is a function.`);
    return `export const ${name} = ${escaped(JSON.stringify(value))};\n`;
  });
  await Deno.writeTextFile(path, exported.join(""));
}
