/** Scripted receivers for endpoint verification and delivery control. */
import { Webhook } from "standardwebhooks";
import type { DialResult } from "../../../../lib/runtime/ports.ts";
import type { Received } from "../../../support/network.ts";

export const responseWith = (status: number, headers: Record<string, string>): DialResult => ({
  kind: "response",
  status,
  retryAfter: null,
  body: new Uint8Array(),
  headers,
});

/** Responds to challenges as the official library does, and accepts every event. @param edit spoils the header */
export const holding = (
  key: string | Pick<Webhook, "endpointVerificationResponse">,
  status = 204,
  edit = (proof: string): string => proof,
) =>
({ headers }: Received): DialResult => {
  const challenge = headers["webhook-challenge"],
    library = typeof key === "string" ? new Webhook(key) : key;
  if (challenge === undefined) return responseWith(204, {});
  return responseWith(status, {
    "webhook-challenge-response": edit(library.endpointVerificationResponse(challenge)),
  });
};
