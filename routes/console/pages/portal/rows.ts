/** The routes of the pages that set up the portal. */
import { type ConsoleRow, get, post } from "../../table.ts";
import { accessPage } from "../access.tsx";
import { brandingPage } from "../branding.tsx";

export const portalSetupRows: readonly ConsoleRow[] = [
  get("/{scope}/branding", "webhooks:manage", brandingPage),
  post("/{scope}/branding", "webhooks:manage", brandingPage),
  get("/{scope}/access", "webhooks:manage", accessPage),
  post("/{scope}/access", "webhooks:manage", accessPage),
];
