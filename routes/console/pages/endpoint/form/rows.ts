/** The routes of adding an endpoint, and its settings. */
import { INTEGRATIONS } from "../../../../../lib/destinations/chat/services.ts";
import { type ConsoleRow, ENDPOINT, get, post } from "../../../table.ts";
import { authenticationPage, saveAuthentication } from "../../authentication/page.tsx";
import { reveal } from "../../authentication/reveal.tsx";
import { addChat } from "../../chat/add_chat.tsx";
import { changeTransformation, transformationPage } from "../../transformation/page.tsx";
import { removeEndpoint, rotate } from "../acts.tsx";
import { settingsPage } from "../settings.tsx";
import { editEndpoint, newEndpoint } from "./handlers.tsx";

export const endpointFormRows: readonly ConsoleRow[] = [
  get(`${ENDPOINT}/edit`, "webhooks:manage", editEndpoint),
  post(`${ENDPOINT}/edit`, "webhooks:manage", editEndpoint),
  get(`${ENDPOINT}/settings`, "webhooks:read", settingsPage),
  get(`${ENDPOINT}/authentication`, "webhooks:read", (c) => authenticationPage(c)),
  post(`${ENDPOINT}/authentication`, "webhooks:manage", saveAuthentication),
  get(`${ENDPOINT}/transformation`, "webhooks:read", transformationPage),
  post(`${ENDPOINT}/transformation`, "webhooks:manage", changeTransformation),
  post(`${ENDPOINT}/reveal`, "webhooks:manage", reveal),
  post(`${ENDPOINT}/rotate-secret`, "webhooks:manage", rotate),
  post(`${ENDPOINT}/delete`, "webhooks:manage", removeEndpoint),
  get("/{scope}/endpoints/new", "webhooks:manage", newEndpoint),
  post("/{scope}/endpoints/new", "webhooks:manage", newEndpoint),
  ...INTEGRATIONS.flatMap((name) =>
    [get, post].map((row) =>
      row(`/{scope}/endpoints/new/${name}`, "webhooks:manage", (c) => addChat(c, name))
    )
  ),
];
