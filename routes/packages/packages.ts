/**
 * The clients' packages, for npm and pip. A lock file holds a package's URL and hash, so a path never changes its
 * bytes: each has a version in its name, and a service also serves those of all earlier releases.
 */
import {
  CLI_PACKAGE,
  CLIENT_PACKAGES,
  type ClientPackage,
  JAVASCRIPT_PACKAGE,
  packageAsset,
  RELEASES_ASSET,
} from "../../clients/packages.ts";
import { ApiError } from "../../lib/errors.ts";
import { type Assets, readJsonAsset } from "../../lib/runtime/assets.ts";
import { loadCode, loadOnce } from "../../lib/runtime/loading.ts";
import { keepArchive, PUBLIC } from "../server/kept.ts";
import type { RouteConfig } from "../server/services.ts";
import { type Route, route, type Uses } from "../server/table.ts";

type Bytes = Uint8Array<ArrayBuffer>;

/** The release that served `/client.tgz` and `/cli.tgz`. Lock files made against it hold their hashes. */
const UNVERSIONED_RELEASE = "0.4.0";

/** The rows of one version's packages. */
export const packageRoutes = (version: string, current: string = version): Route[] =>
  CLIENT_PACKAGES.map((client) =>
    archive(
      `/${client.fileName(version)}`,
      version === current ? client.summary : earlier(version, client, current),
      client.mediaType,
      (assets) => assets.read(packageAsset(client, version)),
    )
  );

/** The rows of earlier releases. An asset lists them, so they are not in the route table, and a release adds no code. */
export async function earlierPackageRoutes(
  config: Pick<RouteConfig, "version" | "consoleUrl">,
  assets: Assets,
): Promise<Route[]> {
  const versioned = (await readJsonAsset<string[]>(assets, RELEASES_ASSET))
    .flatMap((version) => version === config.version ? [] : packageRoutes(version, config.version));
  const unversioned = (
    path: string,
    client: ClientPackage,
    make: (bytes: Bytes) => Bytes | Promise<Bytes>,
  ): Route => {
    const summary = earlier(UNVERSIONED_RELEASE, client, config.version);
    const load = async (): Promise<Bytes> =>
      make(await assets.read(packageAsset(client, UNVERSIONED_RELEASE)));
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

/** `/cli.tgz` has the service's origin written into it, so its hash differs by service. */
async function withOrigin(cli: Bytes, origin: string | null): Promise<Bytes> {
  if (origin === null) return cli;
  const { tgz, untgz } = await loadCode("code/packages", import("../../clients/pack.ts"));
  const files = untgz(cli);
  return tgz({ ...files, "settings.js": files["settings.js"]!.replace("https://service.invalid", origin) });
}

/** A route whose response is created when it is first requested. */
function archive(
  path: string,
  summary: string,
  type: string,
  make: (assets: Assets) => Promise<Bytes>,
  headers: Record<string, string> = {},
): Route<Uses<"assets">> {
  const kept = loadOnce(async (assets: Assets) =>
    keepArchive(type, await make(assets), { ...PUBLIC, ...headers })
  );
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
    handler: async ({ services }) => ({ kept: await kept(services.assets) }),
  });
}

export const isPackagePath = (path: string): boolean => /^\/(client|cli|pylota-[^/]+)\.(tgz|whl)$/.test(path);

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
