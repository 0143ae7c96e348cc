/** The clients' packages, as the service and `deno task release` name them. */
import { wheelName } from "./pack.ts";
import { ARCHIVES } from "./archives.ts";
import { about } from "./python/about.ts";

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
  build: ARCHIVES.javascript,
};

export const PYTHON_PACKAGE: ClientPackage = {
  summary: "The client library for Python, to install with pip.",
  mediaType: "application/zip",
  fileName: (version) => wheelName({ name: about.name, version }),
  build: ARCHIVES.python,
};

export const CLI_PACKAGE: ClientPackage = {
  summary: "The command `pylota`, to run with npx: it brings events to a developer's own machine.",
  mediaType: "application/gzip",
  fileName: (version) => `pylota-cli-${version}.tgz`,
  build: ARCHIVES.cli,
};

export const CLIENT_PACKAGES: readonly ClientPackage[] = [JAVASCRIPT_PACKAGE, PYTHON_PACKAGE, CLI_PACKAGE];
