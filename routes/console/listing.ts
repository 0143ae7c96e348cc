/** The endpoints and tenants of a place, newest first, and how words find them. */
import type { Roster } from "../../actors/accounts/roster.ts";
import type { Services } from "../server/services.ts";
import { endpointsOf, type Place, type Reach } from "./reach.ts";

/** All that is in a place and below it. The caller has checked that the key reaches the place. */
export async function listedIn(s: Services, reach: Reach, place: Place): Promise<Roster> {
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
  const all = await s.roster.read();
  if (scope.level === "platform") return all;
  const mine = ({ partner }: { partner: string | null }) => partner === scope.partner;
  return { ...all, tenants: all.tenants.filter(mine), endpoints: all.endpoints.filter(mine) };
}

/** Those of which some text has the words. Those that begin with them come first. */
export function named<T>(items: readonly T[], words: string, texts: (item: T) => (string | null)[]): T[] {
  const wanted = words.toLowerCase(), first: T[] = [], others: T[] = [];
  for (const item of items) {
    const found = texts(item).map((text) => text?.toLowerCase().indexOf(wanted) ?? -1);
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
