/**
 * Builds the clients' packages from their sources. The same sources and version give the same bytes, in the service
 * and in `deno task release`. A Worker has their results in place of this file (`tools/workers/bundle_worker.ts`).
 */
import { type Files, tgz, wheel } from "./pack.ts";
import { files as cli } from "./cli/files.ts";
import { files as javascript } from "./js/files.ts";
import { about } from "./python/about.ts";
import { files as python } from "./python/files.ts";

/** What the JavaScript sources say instead of their version. */
const PLACEHOLDER = "0.0.0-release";

export const ARCHIVES: Record<"javascript" | "python" | "cli", (version: string) => Uint8Array<ArrayBuffer>> =
  {
    javascript: (version) => tgz(withVersion(javascript(), version)),
    python: (version) => wheel({ ...about, version }, python(version)),
    cli: (version) => tgz(withVersion(cli, version)),
  };

const withVersion = (files: Files, version: string): Files =>
  Object.fromEntries(
    Object.entries(files).map(([path, text]) => [path, text.replaceAll(PLACEHOLDER, version)]),
  );
