/** The pages below the tab Advanced that a visitor may open for an endpoint. */
import { rankAt, versionOfRank } from "../../../../../lib/events/payload_versions.ts";
import { readVersions } from "../../../../../lib/store/events/version_list.ts";
import { advertises, offers } from "../../../offers.ts";
import { hasValue } from "../form/part.ts";
import type { SettingsForm } from "./frame.tsx";
import { hasSection, partsOf, sectionPath, SECTIONS } from "./sections.ts";

export interface AdvancedPage {
  /** A name of `SECTIONS`, `version`, `transformation` or `email-alerts`. */
  name: string;
  title: string;
  about: string;
  /** Below the endpoint's page. */
  path: string;
  /** `Customized`, `In use` or the name of a version. Empty: the endpoint has the defaults. */
  inUse: string;
}

export async function advancedPages(f: SettingsForm): Promise<AdvancedPage[]> {
  const { c, row } = f, isIdentity = c.visitor.key.level === "identity", pages: AdvancedPage[] = [];
  const add = (name: string, title: string, about: string, inUse: string, path = sectionPath(name)): void =>
    void pages.push({ name, title, about, inUse, path });
  for (const [name, { title, about }] of Object.entries(SECTIONS)) {
    if (about === undefined || !hasSection(f, name)) continue;
    add(name, title, about, partsOf(f, name).some((part) => hasValue(f, part)) ? "Customized" : "");
  }
  const version = !row.source && versionOfRank(await readVersions(c.services.kv), rankAt(row));
  if (version) add("version", "Payload version", "Compare versions, and change to another", version.name);
  if (!isIdentity && !row.source && offers(c, "transformations")) {
    const inUse = row.transformation?.removed_at === null ? "In use" : "";
    add("transformation", "Transformation", "Code that changes each payload before it is sent", inUse);
  }
  if (!isIdentity && advertises(c, "email_alerts")) {
    add("email-alerts", "E-mail alerts", "Who is told when this endpoint fails", "", "/email-alerts");
  }
  return pages;
}
