/** Every row of the console. */
import { loadCode } from "../../lib/runtime/loading.ts";
import { assetRows } from "./assets/assets.ts";
import { consentRows } from "./pages/alerts/consent.tsx";
import { alertLinkRow } from "./pages/alerts/open.tsx";
import { alertRecipientRows } from "./pages/alerts/recipients.tsx";
import { dashboardRows } from "./pages/dashboard/rows.ts";
import { endpointFormRows } from "./pages/endpoint/settings/rows.ts";
import { endpointRows } from "./pages/endpoint/rows.ts";
import { eventTypeRows } from "./pages/event_type/rows.ts";
import { eventRows } from "./pages/events/rows.ts";
import { keyRows } from "./pages/keys/rows.ts";
import { portalRows } from "./pages/portal/entry.tsx";
import { openPageRow } from "./pages/portal/open_page.ts";
import { portalSetupRows } from "./pages/portal/page.tsx";
import { resendRows } from "./pages/resend/rows.ts";
import { signInRows, signOutRows } from "./pages/sign_in/page.tsx";
import { ssoRows } from "./pages/sign_in/sso.tsx";
import { teamRows } from "./pages/sign_in/team.tsx";
import { sourceRows } from "./pages/source/rows.ts";
import { systemRows } from "./pages/system/rows.ts";
import { tenantRows } from "./pages/tenant/rows.ts";
import { type ConsoleRow, get, type OpenRow } from "./table.ts";

export const openRows: readonly OpenRow[] = [
  ...assetRows,
  ...signInRows,
  ...ssoRows,
  ...portalRows,
  ...consentRows,
  alertLinkRow,
];

const pageRows: readonly ConsoleRow[] = [
  ...signOutRows,
  // The page brings the Markdown renderer with it.
  get("/help", "session", async (c) => (await loadCode("code/docs", import("./help/page.tsx"))).helpPage(c)),
  ...alertRecipientRows,
  ...dashboardRows,
  ...portalSetupRows,
  ...tenantRows,
  ...systemRows,
  ...keyRows,
  ...teamRows,
  ...eventTypeRows,
  ...eventRows,
  ...resendRows,
  ...endpointFormRows,
  ...endpointRows,
  ...sourceRows,
];

export const consoleRows: readonly ConsoleRow[] = [...pageRows, openPageRow(pageRows)];
