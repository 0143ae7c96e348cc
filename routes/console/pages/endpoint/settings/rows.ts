/** The routes of adding an endpoint, and of its settings. */
import { MAX_ENVELOPE_BYTES } from "../../../../../lib/limits.ts";
import { ofFeature } from "../../../offers.ts";
import { type ConsoleRow, ENDPOINT, get, post } from "../../../table.ts";
import { addEndpoint } from "../add/handler.tsx";
import { setupPage, submitSetup } from "../setup/page.tsx";
import { showAdvanced } from "./advanced.tsx";
import { deleteEndpoint, rotateSecret } from "./dialogs.tsx";
import { saveSection, showSection } from "./page.tsx";
import { reveal } from "../setup/secret.tsx";
import { ADVANCED, sectionPath, SECTIONS } from "./sections.ts";
import { changeTransformation, transformationPage } from "./transformation/page.tsx";
import { saveVersion, versionPage } from "../../versions/upgrade.tsx";

const ADD = "/{scope}/endpoints/new";

export const endpointFormRows: readonly ConsoleRow[] = [
  ...Object.keys(SECTIONS).flatMap((name) => [
    get(ENDPOINT + sectionPath(name), "webhooks:read", (c) => showSection(c, name)),
    post(ENDPOINT + sectionPath(name), "webhooks:manage", (c) => saveSection(c, name)),
  ]),
  get(ENDPOINT + sectionPath(ADVANCED), "webhooks:read", showAdvanced),
  ...ofFeature("transformations", [
    get(`${ENDPOINT}/settings/transformation`, "webhooks:read", transformationPage),
  ]),
  post(`${ENDPOINT}/settings/transformation`, "webhooks:manage", changeTransformation),
  get(`${ENDPOINT}/settings/version`, "webhooks:read", versionPage),
  post(`${ENDPOINT}/settings/version`, "webhooks:manage", saveVersion),
  get(`${ENDPOINT}/setup`, "webhooks:read", setupPage),
  // URL encoding triples a payload's size.
  { ...post(`${ENDPOINT}/setup`, "webhooks:operate", submitSetup), maxFormBytes: 4 * MAX_ENVELOPE_BYTES },
  post(`${ENDPOINT}/reveal`, "webhooks:manage", reveal),
  ...[get, post].flatMap((row) => [
    row(ADD, "webhooks:manage", addEndpoint),
    row(`${ENDPOINT}/rotate-secret`, "webhooks:manage", rotateSecret),
    row(`${ENDPOINT}/delete`, "webhooks:manage", deleteEndpoint),
  ]),
];
