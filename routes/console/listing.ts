/** The endpoints and tenants of a place, newest first, and how words find them. */
import type { Roster } from "../../actors/accounts/roster.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { findGroupedNumber, parseGroupedNumber } from "../../lib/search/digit_groups.ts";
import { fold } from "../../lib/search/fold.ts";
import type { Services } from "../server/services.ts";
import { endpointsOf, nameFor, type Place, type Reach } from "./reach.ts";
import { holds } from "../../actors/accounts/model/reach.ts";

/**
 * All that is in a place and below it. The caller has checked that the key reaches the place.
 * @param words of a search. As in the API, every key finds a tenant by the application's whole id for it.
 */
export async function listedIn(s: Services, reach: Reach, place: Place, words = ""): Promise<Roster> {
  const { scope } = place;
  if (scope.level === "tenant") {
    const own = await endpointsOf(reach, place);
    const endpoints = own.filter(({ row }) => row.deleted_at === null).map(({ row }) => ({
      ...row,
      tenant: row.tenant_id,
      partner: row.partner_id,
    }));
    return { tenants: [], endpoints, complete: true };
  }
  const all = { ...await s.roster.read() };
  if (!holds(reach.key, "tenants:read")) {
    all.tenants = all.tenants.map((tenant) => ({
      ...tenant,
      name: nameFor(reach.key, tenant),
      slug: "",
      external: tenant.external === words ? words : null,
    }));
  }
  if (scope.level === "platform") return all;
  const mine = ({ partner }: { partner: string | null }) => partner === scope.partner;
  return { ...all, tenants: all.tenants.filter(mine), endpoints: all.endpoints.filter(mine) };
}

/** Other work runs after so many characters were searched (L1). */
const CHARS_PER_STEP = 65_536;

/** Those of which some text has the words, compared as in an event search. Those that begin with them come first. */
export async function named<T>(
  { timers }: Pick<Services, "timers">,
  items: readonly T[],
  words: string,
  texts: (item: T) => (string | null)[],
): Promise<T[]> {
  const wanted = fold(words) || words, number = parseGroupedNumber(wanted, true);
  const first: T[] = [], others: T[] = [];
  let chars = 0;
  const placeIn = (text: string | null): number => {
    const folded = fold(text ?? ""), at = folded.indexOf(wanted);
    chars += text?.length ?? 0;
    return at >= 0 || number === undefined ? at : findGroupedNumber(folded, number)?.at ?? -1;
  };
  for (const item of items) {
    if (chars >= CHARS_PER_STEP) {
      chars = 0;
      await pause(0, timers);
    }
    const found = texts(item).map(placeIn);
    if (found.includes(0)) first.push(item);
    else if (found.some((at) => at > 0)) others.push(item);
  }
  return [...first, ...others];
}

/** What an endpoint is found by. */
export const textsOf = (one: Roster["endpoints"][number]): (string | null)[] => [
  one.description,
  one.external_id ?? null,
  one.svix_id ?? null,
  one.url.replace(/^https?:\/\//, ""),
  one.url,
];
