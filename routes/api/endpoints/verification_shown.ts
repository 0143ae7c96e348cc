/** Endpoint verification in the API's responses. */
import * as z from "zod";
import {
  type ChallengeFailure,
  challengeFailure,
  type EndpointRow,
} from "../../../lib/store/rows/endpoints.ts";
import { instantShown, iso, isoOrNull } from "../../server/schemas.ts";

export const failureShown = challengeFailure.extend({ at: instantShown }).nullable().meta({
  description:
    "Why the last challenge failed. `error` is `challenge_response_missing`, `challenge_response_mismatch`, or an attempt's error code.",
});

export const showFailure = (failure: ChallengeFailure | null = null): z.input<typeof failureShown> =>
  failure && { ...failure, at: iso(failure.at) };

export const verificationShown = z.object({
  verified_at: instantShown.nullable().meta({ description: "Null: the endpoint is paused until it passes." }),
  failure: failureShown,
}).nullable().meta({ description: "Null without `require_verification`." });

export const showVerification = ({ verification }: EndpointRow): z.input<typeof verificationShown> =>
  verification === undefined
    ? null
    : { verified_at: isoOrNull(verification.verified_at), failure: showFailure(verification.failure) };
