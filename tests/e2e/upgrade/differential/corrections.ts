/**
 * The differences from the previous release that correct a wrong result. Each needs a reason that says why the earlier
 * result was wrong. A safer or nicer behaviour is no correction: it comes as a warning or an option.
 */
import type { Correction } from "./compare/compare.ts";

export const CORRECTIONS: readonly Correction[] = [
  {
    release: "0.14.0",
    call: /^sources.*: (Shopify's requests|the requests at \/shop)/,
    what: /^result(\[2]\.duplicate: true became false| has 3 items instead of 2)/,
    reason:
      "Shopify sends one delivery for each subscription, all with one event id. The source dropped all but the first.",
  },
  {
    release: "0.14.0",
    call: /^alert rules under the job webhooks:/,
    // In its first five minutes the false alert had not fired yet, so the faults that page sooner replace nothing.
    what:
      /^result(: "WebhooksAbsent" became| lost \{"alertname":"WebhooksAbsent"|: "" became "Webhooks(SecretsDoNotOpen|StoreUnavailable)"$)/,
    reason:
      "Under another job name, the rules reported a running service as absent, and missed all of its faults.",
  },
];
