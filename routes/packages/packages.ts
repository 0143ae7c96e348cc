/** The clients' packages of this release, for npm and pip. A path has the version in it, so its bytes never change. */
import { CLIENT_PACKAGES, type ClientPackage, packageAsset } from "../../clients/packages.ts";
import { ApiError } from "../../lib/errors.ts";
import type { Assets } from "../../lib/runtime/assets.ts";
import { loadOnce } from "../../lib/runtime/loading.ts";
import { keepArchive, PUBLIC } from "../server/kept.ts";
import { type Route, route, type Uses } from "../server/table.ts";

export const packageRoutes = (version: string): Route[] =>
  CLIENT_PACKAGES.map((client) => packageRoute(client, version));

/** The response is created when it is first requested. */
function packageRoute(client: ClientPackage, version: string): Route<Uses<"assets">> {
  const kept = loadOnce(async (assets: Assets) =>
    keepArchive(client.mediaType, await assets.read(packageAsset(client, version)), PUBLIC)
  );
  return route({
    method: "GET",
    path: `/${client.fileName(version)}`,
    permission: "public",
    scope: "any",
    tag: "packages",
    summary: client.summary,
    produces: [client.mediaType],
    status: 200,
    cached: true,
    handler: async ({ services }) => ({ kept: await kept(services.assets) }),
  });
}

/** The error for a package of another version, with the path of this one. Null for any other path. */
export function unknownPackage(path: string, version: string, basePath: string): ApiError | null {
  const asked = /^\/pylota-(?:cli-)?(\d[^/]*?)(?:\.tgz|-py3-none-any\.whl)$/.exec(path)?.[1];
  const client = CLIENT_PACKAGES.find((client) =>
    asked !== undefined && path === `/${client.fileName(asked)}`
  );
  if (client === undefined) return null;
  const message = `Cannot find this package: the service offers only those of its own version, ${version}.`;
  const fix = `Use ${basePath}/${client.fileName(version)} of the same host. ` +
    "A project should commit that file, because its URL ends with the next upgrade.";
  // npm prints this header, but not the body.
  return new ApiError("route_not_found", message, fix, undefined, { "npm-notice": `${message} ${fix}` });
}
