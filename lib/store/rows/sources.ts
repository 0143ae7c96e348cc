/** Sources: URLs that receive a provider's webhooks as a tenant's events. */
import * as z from "zod";
import type { GivenId, SourceId, TenantId } from "../../ids.ts";
import { customProvider } from "../../sources/custom_provider.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";

export const sourceRow = z.object({
  id: id<SourceId>(),
  tenant_id: id<TenantId>(),
  /** Unique in its tenant, and the prefix of its events' types. It never changes, nor does the provider. */
  name: z.string(),
  provider: z.string(),
  custom: customProvider.optional(),
  /** Names and prefixes beside those of the provider's row. */
  forward_headers: z.array(z.string()).optional(),
  /** JSON of its `SourceSecrets`, sealed. */
  secrets_enc: z.string(),
  secret_count: z.int().nonnegative(),
  /** Until then the URL from before the last rotation works too. */
  previous_url_expires_at: ms.nullable(),
  created_at: ms,
  updated_at: ms,
});
export type SourceRow = z.infer<typeof sourceRow>;

export interface PastToken {
  token: string;
  /** Unix ms. */
  expires_at: number;
}

export interface SourceSecrets {
  /** The last segment of its URL, and that of the previous URL. */
  token: string;
  previous_token?: string | undefined;
  /** URLs from before that one which still worked when it was replaced. Earlier releases ignore them. */
  older_tokens?: PastToken[] | undefined;
  secrets: string[];
  /** See `offered_secret.ts`. */
  offered?: string | undefined;
}

/** The event that a unique body became. It stops a replay whose unsigned id was changed. */
export const seenBodyRow = z.object({ event_id: id<GivenId>(), expires_at: ms });
export type SeenBodyRow = z.infer<typeof seenBodyRow>;

export const sourceKeys = {
  source: (source: SourceId): Key<SourceRow> => ["source", source],
  sources: (): Prefix<SourceRow> => ["source"],
  sourceNamed: (tenant: TenantId, name: string): Key<SourceId> => ["source_named", tenant, name],
  sourceNames: (tenant: TenantId): Prefix<SourceId> => ["source_named", tenant],
  seenBody: (source: SourceId, hash: string): Key<SeenBodyRow> => ["source_body", source, hash],
};
