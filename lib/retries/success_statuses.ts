/** Which statuses an endpoint may count as delivered, beside 2xx. Pure. */

export const MAX_SUCCESS_STATUSES = 20;
const NO_CREDENTIALS = "which means that credentials were refused and the event was not taken";

/** Statuses that say that the event was not taken, or that the service acts on. */
const RESERVED: Readonly<Record<number, string>> = {
  401: NO_CREDENTIALS,
  407: NO_CREDENTIALS,
  408: "which means that the request was not read",
  410: "which disables the endpoint",
  429: "which asks for the event again later",
};

export const STATUS_RULE = "must be an HTTP status from 200 to 499; a 5xx is always retried";

/** Why a status from 200 to 499 cannot count as delivered, to follow the field's name. Null: it can. */
export const whyReserved = (status: number): string | null =>
  status in RESERVED ? `cannot be ${status}, ${RESERVED[status]}` : null;

/** Statuses from `302, 409`. Null: it is no list of statuses. */
export function parseStatuses(text: string): number[] | null {
  const items = text.split(/[\s,;[\]]+/).filter((item) => item !== "");
  return items.every((item) => /^\d{3}$/.test(item)) ? items.map(Number) : null;
}

export const STATUS_LIST_RULE = "must be HTTP statuses separated by commas, such as 302,409";

/** `2xx, 302, 409` */
export const describeStatuses = (statuses: readonly number[] | null | undefined): string =>
  ["2xx", ...new Set(statuses?.filter((status) => status >= 300))].join(", ");
