/** Where this test file runs. Files that run inside both Deno and Node ask here. */
import process from "node:process";
import { fileURLToPath } from "node:url";

export type Runtime = "deno" | "node";

export const RUNTIME: Runtime = "Deno" in globalThis ? "deno" : "node";

/** The project's folder, with a closing slash. On Node this file is in a bundle, which is started in that folder. */
export const ROOT: string = RUNTIME === "deno"
  ? fileURLToPath(new URL("../../", import.meta.url))
  : `${process.cwd()}/`;

/**
 * Imports a module that only Deno can load. The bundle for Node leaves it out, and its threads with it.
 * @param path relative to the project's root
 */
export function importOnDeno<Module>(path: string): Promise<Module> {
  const url = new URL(`../../${path}`, import.meta.url).href;
  return import(url);
}
