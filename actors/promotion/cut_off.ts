/** What a promotion ends in whole families of rows: sessions always, and in a staging copy every way to a customer. */
import { ApiError } from "../../lib/errors.ts";
import { setRow } from "../../lib/store/kv.ts";
import { alertKeys } from "../../lib/store/rows/alerts.ts";
import { consoleKeys } from "../../lib/store/rows/console.ts";
import { controlKeys } from "../../lib/store/rows/control.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import { outboxKeys } from "../../lib/store/rows/outboxes.ts";
import { sourceKeys } from "../../lib/store/rows/sources.ts";
import type { Id } from "../../lib/ids.ts";
import { updateEndpoint } from "../accounts/endpoints/endpoints.ts";
import { revokeKey } from "../accounts/keys/api_keys.ts";
import { rotateSourceUrl, updateSource } from "../accounts/sources/sources.ts";
import { endResends } from "./repeat.ts";
import { type Family, family, removed } from "./walk.ts";

/** A sign-out leaves no audit entry, so nobody knows which of these still count. */
export const SESSIONS: readonly Family[] = [
  removed(consoleKeys.sessions()),
  removed(consoleKeys.signIns()),
  removed(consoleKeys.portalLinks()),
];

/** The rows of a tenant that is being deleted are still there. */
function unlessGone(error: unknown): void {
  if (!(error instanceof ApiError) || error.status !== 404) throw error;
}

/** Disabling an endpoint is announced to recipients and to other endpoints. So the order matters. */
export const STAGING: readonly Family[] = [
  family(alertKeys.allRecipients(), (d, { key, value }) => {
    const list = value.map((recipient) => ({ ...recipient, status: "unsubscribed" as const }));
    return d.committer.commit({ checks: [], writes: [setRow(key, list)] });
  }),
  family(endpointKeys.endpoints(), async (d, { value: { id, enabled, disabled_reason, deleted_at } }) => {
    if (deleted_at !== null || !enabled && disabled_reason === "manual") return;
    await updateEndpoint(d, id, { enabled: false }, null).catch(unlessGone);
  }),
  family(endpointKeys.endpoints(), async (d, { value: { id, deleted_at } }) => {
    if (deleted_at !== null) return;
    await endResends(d, id, "cancel").then(() => d.deliveries.cancelAllUncounted(id)).catch(unlessGone);
  }),
  removed(alertKeys.notices()),
  removed(alertKeys.queues()),
  // A source has no switch. Without its URL and its secrets it accepts nothing.
  family(
    sourceKeys.sources(),
    (d, { value: { id } }) =>
      rotateSourceUrl(d, id, 0, null).then(() => updateSource(d, id, { secrets: [] }, null)).catch(
        unlessGone,
      ),
  ),
  family(
    controlKeys.apiKeysById(),
    (d, { key }) => revokeKey(d, key[1] as Id<"key">, null).catch(unlessGone),
  ),
  removed(outboxKeys.outboxes()),
  ...SESSIONS,
];
