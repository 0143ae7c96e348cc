/** The payload version that a page is shown in: the one that `?payload_version=` names, or else the page's default. */
import type { VersionView } from "../../../../actors/event_types/documented.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { versionOfRank } from "../../../../lib/events/payload_versions.ts";
import { readVersions } from "../../../../lib/store/events/version_list.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Menu, withQuery } from "../../ui/kit.ts";

export interface ChosenVersion extends VersionView {
  /** Undefined: the installation has no versions. */
  name: string | undefined;
}

export const askedVersion = (c: ConsoleContext): string | undefined =>
  c.query.get("payload_version") || undefined;

export const withVersion = (path: string, name: string | undefined): string =>
  name ? `${path}${path.includes("?") ? "&" : "?"}payload_version=${encodeURIComponent(name)}` : path;

/** @throws ApiError 400 */
export async function chosenVersion(
  c: ConsoleContext,
  defaultRank: number = Infinity,
): Promise<ChosenVersion> {
  const listed = await readVersions(c.services.kv), asked = askedVersion(c);
  const version = asked ? listed.find(({ name }) => name === asked) : versionOfRank(listed, defaultRank);
  if (asked && version === undefined) throw noSuchVersion(listed);
  return { listed, name: version?.name, rank: version?.rank ?? Infinity };
}

/** The API's error tells the operator what to do. This one is also for customers. */
export const noSuchVersion = (listed: VersionView["listed"]): ApiError =>
  new ApiError(
    "invalid_request",
    "Cannot use this payload version: it does not exist, or was removed.",
    listed.length > 0
      ? `Choose one of ${listed.map(({ name }) => name).join(", ")}.`
      : "Leave the version out.",
  );

export const VersionMenu = (
  { c, chosen, label }: { c: ConsoleContext; chosen: ChosenVersion; label: string },
): Html => (
  <Menu id="version-menu" text={<span class="clip">{label} {chosen.name}</span>}>
    {chosen.listed.toReversed().map(({ name }) => (
      <a
        href={withQuery(c.url, { payload_version: name, done: null })}
        aria-current={name === chosen.name ? "true" : undefined}
      >
        {name}
      </a>
    ))}
  </Menu>
);
