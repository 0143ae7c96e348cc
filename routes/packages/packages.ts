/**
 * The clients' packages, for npm and pip. A lock file holds a package's URL and hash, so a path never changes its
 * bytes: each has a version in its name, and a service also serves those of all earlier releases.
 */
import {
  CLI_PACKAGE,
  CLIENT_PACKAGES,
  type ClientPackage,
  JAVASCRIPT_PACKAGE,
} from "../../clients/packages.ts";
import { RELEASED } from "../../clients/released/files.ts";
import { ApiError } from "../../lib/errors.ts";
import { tgz, untgz } from "../../clients/pack.ts";
import { keepArchive, type Kept, PUBLIC } from "../server/kept.ts";
import type { RouteConfig } from "../server/services.ts";
import { type Route, route } from "../server/table.ts";

type Bytes = Uint8Array<ArrayBuffer>;

/** The release that served `/client.tgz` and `/cli.tgz`. Lock files made against it hold their hashes. */
const UNVERSIONED_RELEASE = "0.4.0";

export function packageRoutes(config: Pick<RouteConfig, "version" | "consoleUrl">): Route[] {
  const versions = new Set([config.version, ...Object.keys(RELEASED)]);
  const versioned = [...versions].flatMap((version) =>
    CLIENT_PACKAGES.map((client) =>
      archive(
        `/${client.fileName(version)}`,
        version === config.version ? client.summary : earlier(version, client, config.version),
        client.mediaType,
        () => bytesOf(client, version),
      )
    )
  );
  const unversioned = (path: string, client: ClientPackage, make: (bytes: Bytes) => Bytes): Route => {
    const summary = earlier(UNVERSIONED_RELEASE, client, config.version);
    const load = () => make(bytesOf(client, UNVERSIONED_RELEASE));
    // npm prints the notice, unless it caches the response.
    const headers = { "npm-notice": `${path}: ${summary}`, "cache-control": "no-store" };
    return archive(path, summary, client.mediaType, load, headers);
  };
  return [
    ...versioned,
    unversioned("/client.tgz", JAVASCRIPT_PACKAGE, (bytes) => bytes),
    unversioned("/cli.tgz", CLI_PACKAGE, (bytes) => withOrigin(bytes, config.consoleUrl)),
  ];
}

const earlier = (version: string, client: ClientPackage, current: string): string =>
  `Version ${version}, kept for lock files. The current one is /${client.fileName(current)}.`;

/** A version that is not released yet is built from the sources. */
const bytesOf = (client: ClientPackage, version: string): Bytes =>
  RELEASED[version]?.[client.fileName(version)] ?? client.build(version);

/** `/cli.tgz` has the service's origin written into it, so its hash differs by service. */
function withOrigin(cli: Bytes, origin: string | null): Bytes {
  if (origin === null) return cli;
  const files = untgz(cli);
  return tgz({ ...files, "settings.js": files["settings.js"]!.replace("https://service.invalid", origin) });
}

/** A route whose response is created when it is first requested. */
function archive(
  path: string,
  summary: string,
  type: string,
  make: () => Bytes,
  headers: Record<string, string> = {},
): Route {
  let kept: Kept | null = null;
  return route({
    method: "GET",
    path,
    permission: "public",
    scope: "any",
    tag: "packages",
    summary,
    produces: [type],
    status: 200,
    cached: true,
    handler: () => ({ kept: kept ??= keepArchive(type, make(), { ...PUBLIC, ...headers }) }),
  });
}

/** The error for a package of an unknown version, with the path of the current one. Null for any other path. */
export function unknownPackage(path: string, version: string, basePath: string): ApiError | null {
  const asked = /^\/pylota-(?:cli-)?(\d[^/]*?)(?:\.tgz|-py3-none-any\.whl)$/.exec(path)?.[1];
  const client = CLIENT_PACKAGES.find((client) =>
    asked !== undefined && path === `/${client.fileName(asked)}`
  );
  if (client === undefined) return null;
  return new ApiError(
    "route_not_found",
    `Cannot find this package: the service has version ${version}.`,
    `Install ${basePath}/${client.fileName(version)} of the same host.`,
  );
}
