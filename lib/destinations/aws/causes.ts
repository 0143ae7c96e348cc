/** Why an AWS service, or a server that imitates one, refused a message. */
import type { CauseText } from "../../failures/attempt_causes.ts";

export const AWS_CAUSES = {
  aws_key_unknown: {
    label: "unknown access key",
    does: "does not know its access key",
    text:
      "The destination does not know the access key id, or its session token. Check that the key exists and is active, and that its account has the region enabled. Then save the credentials again.",
  },
  aws_secret_rejected: {
    label: "wrong secret access key",
    does: "rejects its secret access key",
    text:
      "The destination rejected the request's signature, so the secret access key is probably wrong. Save the access key id and its secret again. A proxy that changes the Host header has the same effect.",
  },
  aws_token_expired: {
    label: "session token expired",
    does: "has temporary credentials that have expired",
    text: "The temporary credentials have expired. Save new ones, or use an access key that does not expire.",
  },
  aws_wrong_region: {
    label: "wrong region",
    does: "is in another region",
    text:
      "The destination is in another region. Set the destination's region to the one that it was created in.",
  },
  aws_clock_skew: {
    label: "clocks differ",
    does: "has a clock that differs from this service's",
    text:
      "The destination rejected the time of the signature, because its clock and this service's differ by minutes. Check both clocks.",
  },
  aws_kms_failed: {
    label: "KMS key not usable",
    does: "cannot use its KMS key",
    text:
      "The destination could not encrypt the event with its KMS key. Allow the IAM actions kms:GenerateDataKey and kms:Decrypt on that key, and check that it is enabled.",
  },
  aws_throttled: {
    label: "throttled",
    does: "throttles its requests",
    text:
      "The destination throttled the request, which is retried. If this goes on, set a rate limit on the endpoint, or raise the account's quota.",
  },
  aws_unavailable: {
    label: "service error",
    does: "reports an internal error",
    text:
      "The destination, or a proxy in front of it, reported an internal error. This usually passes. If it does not, check the provider's status page, and the destination's region and URL.",
  },
  aws_request_rejected: {
    label: "request rejected",
    does: "rejects its requests",
    text:
      "The destination rejected the request. Check the destination's fields, and send a test to see AWS's own error.",
  },
  aws_unexpected_response: {
    label: "unexpected response",
    does: "does not respond like its AWS service",
    text:
      "The response was neither the service's acknowledgement nor one of its errors, so the event does not count as delivered. Check that the destination's URL leads to the service's API, and not to its console or a proxy's page.",
  },
  event_too_large: {
    label: "event too large",
    does: "refuses an event for its size",
    text:
      "The event is too large for the destination, so it is not retried. The endpoint's health is not affected. Raise the destination's maximum message size and resend the event, or shorten such events with a transformation.",
  },
  event_characters_rejected: {
    label: "characters not allowed",
    does: "refuses an event for its characters",
    text:
      "The event has a character that the destination does not allow, such as U+FFFF, so it is not retried. The endpoint's health is not affected. A transformation can remove such characters.",
  },
} as const satisfies Record<string, CauseText>;

/** The causes that name a service's own IAM action and resource. */
export const serviceCauses = (
  { name, title, action, resource }: { name: string; title: string; action: string; resource: string },
): Record<string, CauseText> => ({
  [`${name}_access_denied`]: {
    label: `${action} denied`,
    does: `has an access key without ${action}`,
    text:
      `The access key is not allowed to call ${action} on the ${resource}. Allow that IAM action on the ${resource}'s ARN, and check that the ${resource}'s own policy does not deny it.`,
  },
  [`${name}_not_found`]: {
    label: `${resource} not found`,
    does: `names ${/^[aeiou]/.test(resource) ? "an" : "a"} ${resource} that does not exist`,
    text:
      `${title} says that the ${resource} does not exist. Check its name, its account and its region, or create it.`,
  },
});
