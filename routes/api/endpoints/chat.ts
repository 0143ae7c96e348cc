/** Chat services in the endpoint routes: who sees a URL, and warnings about one. */
import { holds } from "../../../actors/accounts/model/reach.ts";
import type { FieldError } from "../../../lib/errors.ts";
import { urlProblemOf } from "../../../lib/destinations/chat/url_problem.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

export const seesWholeUrls = (key: KeyRow): boolean =>
  key.level !== "identity" && holds(key, "webhooks:manage");

export function urlWarnings(row: EndpointRow): FieldError[] {
  const problem = urlProblemOf(row);
  return problem?.isDoubt ? [{ path: "url", message: problem.message }] : [];
}
