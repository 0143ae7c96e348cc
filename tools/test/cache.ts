import { homedir } from "node:os";
import { join } from "node:path";
import process from "node:process";

/** The folder, outside the checkout, for the Node versions of `.ci/install` and for the tests' bundles. */
export const cacheFolder = (): string =>
  join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "pylota-webhooks");
