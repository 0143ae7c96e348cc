/** Settings as a fresh clone would parse them. Some warnings and errors depend on whether `./data` holds a store. */
import { isAbsolute } from "node:path";
import { type Hosting, parseSettings } from "../../lib/settings/config.ts";
import { type DenoConfig, hosting, isOnDeploy } from "../../runtimes/deno/config.ts";

const files = hosting.storage.files!;

/** A relative path leads into the checkout. The files that a test creates have absolute paths. */
const isFile = (path: string): boolean => isAbsolute(path) && files.isFile(path);

const FRESH_CLONE: Hosting = { ...hosting, storage: { ...hosting.storage, files: { ...files, isFile } } };

/** Deno's `parseConfig`, except that it finds no file in the checkout. @throws ConfigError */
export const parseConfig = (env: Readonly<Record<string, string>>): DenoConfig =>
  Object.freeze({ ...parseSettings(env, FRESH_CLONE), onDeploy: isOnDeploy(env) });
