/**
 * Builds the clients' packages from their sources. The same sources and version give the same bytes, in the service
 * and in `deno task release`.
 */
import { type Files, tgz, wheel, wheelName } from "../lib/pack.ts";
import { files as cli } from "./cli/files.ts";
import { files as javascript } from "./js/files.ts";
import { about } from "./python/about.ts";
import { files as python } from "./python/files.ts";

/** What the JavaScript sources say instead of their version. */
const PLACEHOLDER = "0.0.0-release";

export interface ClientPackage {
  /** One sentence, for the API reference. */
  summary: string;
  mediaType: string;
  /** The name of the release file, and the path at which a service serves it. */
  fileName(version: string): string;
  build(version: string): Uint8Array<ArrayBuffer>;
}

export const JAVASCRIPT_PACKAGE: ClientPackage = {
  summary: "The client library for JavaScript and TypeScript, to install with npm.",
  mediaType: "application/gzip",
  fileName: (version) => `pylota-${version}.tgz`,
  build: (version) => tgz(withVersion(javascript(), version)),
};

export const PYTHON_PACKAGE: ClientPackage = {
  summary: "The client library for Python, to install with pip.",
  mediaType: "application/zip",
  fileName: (version) => wheelName({ name: about.name, version }),
  build: (version) => wheel({ ...about, version }, python(version)),
};

export const CLI_PACKAGE: ClientPackage = {
  summary: "The command `pylota`, to run with npx: it brings events to a developer's own machine.",
  mediaType: "application/gzip",
  fileName: (version) => `pylota-cli-${version}.tgz`,
  build: (version) => tgz(withVersion(cli, version)),
};

export const CLIENT_PACKAGES: readonly ClientPackage[] = [JAVASCRIPT_PACKAGE, PYTHON_PACKAGE, CLI_PACKAGE];

const withVersion = (files: Files, version: string): Files =>
  Object.fromEntries(
    Object.entries(files).map(([path, text]) => [path, text.replaceAll(PLACEHOLDER, version)]),
  );
