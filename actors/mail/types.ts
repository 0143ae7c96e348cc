/**
 * The mail product's event types, and whether this platform has mail at all. Until it has, the console and the portal
 * leave mail out, and the docs site keeps it in one closed group.
 */
import type { Kv } from "../../lib/store/kv.ts";
import { ownerKeys } from "../../lib/store/rows/owners.ts";
import type { EventType } from "../event_types/catalogue.ts";
import { domainKind } from "./domains/kind.ts";
import { requestKind } from "./erasure/kind.ts";
import { mailboxKind } from "./mailbox/kind.ts";

/** Erasures and exports are among them: both are of mailboxes. */
export const mailTypes: readonly EventType[] = [mailboxKind, domainKind, requestKind].flatMap(({ types }) =>
  types
);

const NAMES: ReadonlySet<string> = new Set(mailTypes.map(({ name }) => name));
export const isMailType = (name: string): boolean => NAMES.has(name);

/** What tells whether the platform has mail. It stays so: the counter of an identity or a domain outlives it. */
export function makeMail(kv: Kv): { inUse(): Promise<boolean>; isType(name: string): boolean } {
  let used = false;
  const any = async (kind: "mailbox" | "domain"): Promise<boolean> =>
    !(await kv.list({ prefix: ownerKeys.ownerMetas(kind) }, { limit: 1 }).next()).done;
  return {
    isType: isMailType,
    async inUse() {
      used ||= (await Promise.all([any("mailbox"), any("domain")])).includes(true);
      return used;
    },
  };
}
