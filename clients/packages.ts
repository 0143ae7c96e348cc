/** The clients' packages, as the service and `deno task release` name them. */
import { about } from "./python/about.ts";

export interface ClientPackage {
  /** One sentence, for the API reference. */
  summary: string;
  mediaType: string;
  /** The name of the release file, and the path at which a service serves it. */
  fileName(version: string): string;
  /** Where its sources are in `clients/`. */
  folder: "js" | "python" | "cli";
}

/** The file name of a wheel of plain Python. pip refuses any other. */
export const wheelName = ({ name, version }: { name: string; version: string }): string =>
  `${name}-${version}-py3-none-any.whl`;

export const JAVASCRIPT_PACKAGE: ClientPackage = {
  summary: "The client library for JavaScript and TypeScript, to install with npm.",
  mediaType: "application/gzip",
  fileName: (version) => `pylota-${version}.tgz`,
  folder: "js",
};

export const PYTHON_PACKAGE: ClientPackage = {
  summary: "The client library for Python, to install with pip.",
  mediaType: "application/zip",
  fileName: (version) => wheelName({ name: about.name, version }),
  folder: "python",
};

export const CLI_PACKAGE: ClientPackage = {
  summary: "The command `pylota`, to run with npx: it brings events to a developer's own machine.",
  mediaType: "application/gzip",
  fileName: (version) => `pylota-cli-${version}.tgz`,
  folder: "cli",
};

export const CLIENT_PACKAGES: readonly ClientPackage[] = [JAVASCRIPT_PACKAGE, PYTHON_PACKAGE, CLI_PACKAGE];

export const packageAsset = (client: ClientPackage, version: string): string =>
  `clients/${client.fileName(version)}`;
