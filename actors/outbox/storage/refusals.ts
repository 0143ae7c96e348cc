/**
 * What a producer is told when its tenant may store no more. 429, because producers send again after that, and after a while the event is
 * taken. Most drop an event after any other 4xx, and a 5xx would be a fault of the service.
 */
import { ApiError } from "../../../lib/errors.ts";
import { byteSize } from "../../../lib/text/text.ts";

/** Room is made by the minute at the soonest. */
const RETRY = { "retry-after": "60" };
const SHORTEN =
  "shorten policy.retention.events_days: what is older is then deleted within minutes. Erasures and deleting the tenant's event types free space, too.";

/** @param typeBytes by how much event types would grow. 0: an event is refused. */
const refused = (typeBytes: number): string =>
  typeBytes === 0 ? "Cannot accept the event" : `Cannot store ${byteSize(typeBytes)} more of event types`;

export const quotaReached = (bytes: number, quota: number, typeBytes: number): ApiError =>
  new ApiError(
    "storage_full",
    `${refused(typeBytes)}: the tenant stores ${byteSize(bytes)}, and its quota is ${byteSize(quota)}.`,
    `Have the tenant's policy.storage_quota_bytes raised, or ${SHORTEN}`,
    { limit: "storage_quota", stored_bytes: bytes, quota_bytes: quota },
    RETRY,
  );

export const diskLow = (bytes: number, typeBytes: number): ApiError =>
  new ApiError(
    "storage_full",
    `${refused(typeBytes)}: the service's disk is nearly full, and the tenant takes ${
      byteSize(bytes)
    } of it, more than is left.`,
    `Have the operator of the service enlarge its disk, or ${SHORTEN}`,
    { limit: "disk", stored_bytes: bytes },
    RETRY,
  );
