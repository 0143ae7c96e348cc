/**
 * Every kind of owner, and the catalogue of built-in event types that follows from them. A new kind is a folder, its name in `lib/ids.ts`, a
 * line here, which the compiler then asks for, and its routes in `routes/all.ts`.
 */
import type { OwnerKind } from "../lib/ids.ts";
import { domainKind } from "./mail/domains/kind.ts";
import { requestKind } from "./mail/erasure/kind.ts";
import { mailboxKind } from "./mail/mailbox/kind.ts";
import { type Catalogue, catalogueOf } from "./event_types/catalogue.ts";
import type { OwnerKindParts } from "./outbox/owner_kind.ts";
import { platformTypes } from "./outbox/platform/platform_types.ts";

/** An application's own things have the types that it registers, and nothing happens to them by time alone. */
const customKind: OwnerKindParts = { types: [], chores: {} };

export const OWNER_KINDS: Record<OwnerKind, OwnerKindParts> = {
  mailbox: mailboxKind,
  domain: domainKind,
  job: requestKind,
  custom: customKind,
  source: customKind,
};

/** Every built-in event type by name. */
export const catalogue: Catalogue = catalogueOf([
  ...Object.values(OWNER_KINDS).flatMap((kind) => kind.types),
  ...platformTypes,
]);
