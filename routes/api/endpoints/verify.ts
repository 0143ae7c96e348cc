/** Endpoint verification: sends a challenge, and releases the waiting deliveries if the receiver passes. */
import * as z from "zod";
import { recordChallenge } from "../../../actors/accounts/endpoints/verification/record_challenge.ts";
import { idOf, type Route, route } from "../../server/table.ts";
import { failureShown, showFailure } from "./verification_shown.ts";
import type { ChangeDeps } from "./change.ts";

export const verifyRoute: Route<ChangeDeps> = route({
  method: "POST",
  path: "/v1/webhooks/{webhook_id}/verify",
  permission: "webhooks:operate",
  scope: { by: "endpoint", param: "webhook_id" },
  summary: "Send a verification challenge now. An unverified endpoint that passes gets its waiting events.",
  params: { webhook_id: idOf("endpoint") },
  response: z.object({ webhook_id: idOf("endpoint"), passed: z.boolean(), failure: failureShown }),
  status: 200,
  handler: async ({ params: { webhook_id }, key, services }) => {
    const challenged = await services.deliveries.challenge(webhook_id), { endpoint, failure } = challenged;
    const row = await recordChallenge(services, challenged, key);
    if (endpoint.paused_at && !row.paused_at) {
      await services.deliveries.unpark(webhook_id);
      services.catchUps.resume(webhook_id);
    }
    return { body: { webhook_id, passed: failure === null, failure: showFailure(failure) } };
  },
});
