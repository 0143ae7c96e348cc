import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import process from "node:process";

/** The folder, outside the checkout, for the programs of `.ci/install` and for the tests' bundles. */
export const cacheFolder = (): string =>
  join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "pylota-webhooks");

/** `PATH`, followed by the tools that `.ci/install` has installed. */
export const pathWithTools = (): string =>
  [process.env.PATH, join(cacheFolder(), "tools", "bin")].join(delimiter);
