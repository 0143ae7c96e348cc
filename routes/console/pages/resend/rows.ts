/** The routes of resending and cancelling many deliveries. */
import { ofFeature } from "../../offers.ts";
import { type ConsoleRow, ENDPOINT, get, post } from "../../table.ts";
import { cancelDialog, resendDialog } from "./dialogs.tsx";
import { incidentDialog } from "./incident.tsx";
import { changeResend } from "./progress.tsx";

export const resendRows: readonly ConsoleRow[] = [
  ...ofFeature("resend", [
    ...[get, post].flatMap((row) => [
      row(`${ENDPOINT}/resend`, "webhooks:operate", resendDialog),
      row("/{scope}/resend", "webhooks:operate", incidentDialog),
    ]),
    post(`${ENDPOINT}/recoveries/{recovery_id}`, "webhooks:operate", changeResend),
  ]),
  ...[get, post].map((row) => row(`${ENDPOINT}/cancel`, "webhooks:manage", cancelDialog)),
];
