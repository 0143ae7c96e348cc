/** The changes around the incidents of a list, each of which may have many endpoints. */
import type { Kv } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Cause, Trouble } from "../trouble.ts";
import { findChanges, hasOwnChange } from "./find.ts";
import { type ChangeShown, showChange, untriedText } from "./show.ts";

export interface IncidentChange {
  change: ChangeShown;
  /** The endpoint whose failures it came before. */
  row: EndpointRow;
}

/** The causes that an endpoint's last failed attempt explains. */
const OF_ATTEMPTS: readonly Cause[] = ["failing", "degraded", "backoff", "off"];

export const untriedOf = ({ cause, row, health, last }: Trouble): string | null =>
  OF_ATTEMPTS.includes(cause) ? untriedText(row, health, last) : null;

/** Of each incident it looks at the newest endpoint that was changed before it failed, or else at the newest of all. */
export async function changesBefore(
  kv: Kv,
  key: KeyRow,
  incidents: readonly { endpoints: Trouble[] }[],
): Promise<(IncidentChange | null)[]> {
  const subjects = incidents.map(({ endpoints }) => {
    const one = endpoints.find(hasOwnChange) ?? endpoints[0];
    const isExplained = one &&
      (one.cause === "code" || OF_ATTEMPTS.includes(one.cause) && untriedOf(one) === null);
    return isExplained ? { ...one, codeFails: one.cause === "code" } : null;
  });
  const found = await findChanges(kv, subjects.filter((one) => one !== null));
  return subjects.map((one) => {
    const change = one && showChange(key, found.get(one.row.id));
    return change && { change, row: one.row };
  });
}
