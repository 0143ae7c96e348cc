/**
 * What a response of an AWS service means. Pure. The status says little: most refusals are a 400, and some are a 200.
 * So a success needs the service's own acknowledgement, and a failure is named by the code in the body:
 *
 *   {"__type":"com.amazonaws.sqs#QueueDoesNotExist","message":"…"}
 *   <Error><Code>SignatureDoesNotMatch</Code><Message>…</Message></Error>
 */
import type { DestinationCause } from "../../failures/attempt_causes.ts";
import { readStatus } from "../../http/guard/dial_outcome.ts";
import { CLOCK_SKEW, type ReadResponse } from "../../http/guard/request.ts";
import type { Failed } from "../../http/outcome.ts";
import { SECOND_MS } from "../../limits.ts";
import type { AWS_CAUSES } from "./causes.ts";

export interface ResponseRules {
  /** The kind's name, with which its own causes begin. */
  name: string;
  /** The body of a 2xx with which the service says that it has taken the message. */
  acknowledgement: RegExp;
  /** Each is matched against `Code: message`. */
  notFound: RegExp;
  tooLarge: RegExp;
  otherErrors?: readonly (readonly [error: RegExp, cause: string])[];
}

type AwsCause = keyof typeof AWS_CAUSES;

/** The first that matches `Code: message` counts. */
const COMMON_ERRORS: readonly (readonly [error: RegExp, cause: AwsCause])[] = [
  [
    /^(RequestTimeTooSkewed|RequestExpired|\w*Signature\w*: Signature (expired|not yet current))/,
    "aws_clock_skew",
  ],
  [/^(\w+Redirect|IllegalLocationConstraint)|scoped to a valid region|region.* is wrong/, "aws_wrong_region"],
  [/^(SignatureDoesNotMatch|InvalidSignature)/, "aws_secret_rejected"],
  [/^(ExpiredToken|TokenRefreshRequired)/, "aws_token_expired"],
  [
    /^(InvalidClientTokenId|UnrecognizedClient|InvalidAccessKeyId|InvalidToken|Unauthorized)/,
    "aws_key_unknown",
  ],
  [/^([\w.]*Throttl|SlowDown|TooManyRequests)/, "aws_throttled"],
  [/^kms|perform: kms:/i, "aws_kms_failed"],
  [/^(Internal|ServiceUnavailable)/, "aws_unavailable"],
];
const ACCESS_DENIED = /^(AccessDenied|AuthorizationError|AllAccessDisabled|NotAuthorized)/;
/** These come from one event. The same event would be refused again, and others would not. */
const OF_EVENT = new Set<string>(["event_too_large", "event_characters_rejected"] satisfies AwsCause[]);
/** AWS throttles without a `Retry-After`. */
const THROTTLE_MS = SECOND_MS;

const CODE = /"(?:__type|ErrorCode)"\s*:\s*"(?:[\w.]*#)?([\w.]+)|<Code>([\w.]+)/;
const MESSAGE = /"(?:Error)?[Mm]essage"\s*:\s*"((?:[^"\\]|\\.)*)|<Message>([^<]*)/;

/** `Code: message`. Null: the body is no error of AWS. */
function errorIn(body: string): string | null {
  const code = CODE.exec(body), message = MESSAGE.exec(body);
  return code && `${code[1] ?? code[2]}: ${message?.[1] ?? message?.[2] ?? ""}`;
}

export function responseReader(rules: ResponseRules, isServiceUrl: (url: URL) => boolean): ReadResponse {
  const errors = [
    [rules.tooLarge, "event_too_large"],
    [rules.notFound, `${rules.name}_not_found`],
    ...rules.otherErrors ?? [],
    ...COMMON_ERRORS,
    [ACCESS_DENIED, `${rules.name}_access_denied`],
  ] as const;

  function causeOf(status: number, error: string | null): string {
    if (status === 413) return "event_too_large";
    const known = error === null ? undefined : errors.find(([pattern]) => pattern.test(error))?.[1];
    if (known !== undefined) return known;
    if (status >= 500) return "aws_unavailable";
    if (status === 429) return "aws_throttled";
    return error === null ? "aws_unexpected_response" : "aws_request_rejected";
  }

  return (response, url, now) => {
    const { status } = response, byStatus = readStatus(response, now);
    const body = response.body instanceof Uint8Array ? new TextDecoder().decode(response.body) : "";
    const error = errorIn(body);
    if (byStatus.kind === "succeeded" && error === null && rules.acknowledgement.test(body)) return byStatus;
    if (byStatus.kind === "failed" && byStatus.cause !== undefined) return byStatus;
    const cause = causeOf(status, error);
    // AWS's clock is right. Of any other server that is not known, and its claim must not stop attempts from counting.
    if (cause === "aws_clock_skew" && isServiceUrl(url)) return { kind: "ours", reason: CLOCK_SKEW };
    // The list of error codes is closed, so a refusal inside a 2xx gets the code of the status that it stands for.
    const failed: Failed = byStatus.kind === "failed" ? byStatus : {
      kind: "failed",
      error: cause === "aws_unavailable" ? "status_5xx" : "status_4xx",
      httpStatus: status,
    };
    failed.cause = cause as DestinationCause;
    if (cause === "aws_throttled") failed.retryAfterMs ??= THROTTLE_MS;
    if (OF_EVENT.has(cause)) failed.undeliverable = true;
    return failed;
  };
}
