/** The routes of resending and cancelling many deliveries. */
import { retryEndpoint, retryIncident, sendNow } from "../../backlog/retry_now.tsx";
import { type ConsoleRow, ENDPOINT, get, post } from "../../table.ts";
import { changeRecovery } from "../endpoint/acts.tsx";
import { choicePage, runChoice } from "../endpoint/choice.tsx";
import { replayForm, runReplay } from "../replay.tsx";
import { replayProgress } from "../replay_progress.tsx";

export const resendRows: readonly ConsoleRow[] = [
  post(`${ENDPOINT}/retry-now`, "webhooks:manage", retryEndpoint),
  post(`${ENDPOINT}/send-now`, "webhooks:manage", sendNow),
  get(`${ENDPOINT}/recover`, "webhooks:manage", (c) => choicePage(c, "recover")),
  post(`${ENDPOINT}/recover`, "webhooks:manage", (c) => runChoice(c, "recover")),
  post(`${ENDPOINT}/recoveries/{recovery_id}`, "webhooks:manage", changeRecovery),
  get(`${ENDPOINT}/cancel`, "webhooks:manage", (c) => choicePage(c, "cancel")),
  post(`${ENDPOINT}/cancel`, "webhooks:manage", (c) => runChoice(c, "cancel")),
  get(`${ENDPOINT}/replay`, "webhooks:manage", replayForm),
  post(`${ENDPOINT}/replay`, "webhooks:manage", runReplay),
  get(`${ENDPOINT}/replays/{run}`, "webhooks:read", replayProgress),
  post("/{scope}/retry-now", "webhooks:manage", retryIncident),
];
