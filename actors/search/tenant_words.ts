/** Lets a search name a tenant beside other words: `acme inv_1001` looks for `inv_1001` in the events of Acme. */
import type { TenantId } from "../../lib/ids.ts";
import { fold } from "../../lib/search/fold.ts";
import type { Word } from "../../lib/search/search_text.ts";
import { skipDamaged } from "../../lib/store/damage/damaged_row.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { readTenants } from "../accounts/tenants/lists.ts";
import { holds } from "../accounts/model/reach.ts";

/** Serves one request, which reads each tenant once. */
export class TenantWords {
  readonly #remaining = new Map<TenantId | null, readonly Word[]>();

  constructor(readonly d: { kv: Kv; key: KeyRow }, readonly words: readonly Word[]) {}

  async prefetch(tenants: readonly (TenantId | null)[]): Promise<void> {
    if (this.words.length < 2) return;
    const ids = [...new Set(tenants)].filter((id) => id !== null).filter((id) => !this.#remaining.has(id));
    for (const row of await readTenants(this.d.kv, ids).catch(skipDamaged) ?? []) {
      if (row !== null) this.#remaining.set(row.id, withoutNames(this.words, namesOf(row, this.d.key)));
    }
  }

  /** The words that an event of the tenant must contain. */
  requiredOf(tenant: TenantId | null): readonly Word[] {
    return this.#remaining.get(tenant) ?? this.words;
  }
}

/** A tenant's ids, and the words of its name if the key may read that. */
function namesOf({ id, name, slug, external_id }: TenantRow, key: KeyRow): ReadonlySet<string> {
  const isVisible = key.tenant_id === id || holds(key, "tenants:read") || holds(key, "audit:read");
  const folded = isVisible ? fold(name) : "";
  const spaced = folded.split(" ").map((word) => word.replace(/^[("]|[)",.:]{1,3}$/g, ""));
  return new Set([fold(id), slug, fold(external_id ?? ""), ...spaced, ...folded.split(/[^\p{L}\p{N}]+/u)]);
}

/** A number alone names no tenant, because `order 1001` does not mean the orders of tenant 1001. */
function withoutNames(words: readonly Word[], names: ReadonlySet<string>): readonly Word[] {
  const others = words.filter(({ text }) => !names.has(text));
  const isNamed = words.some(({ text }) => names.has(text) && /\p{L}/u.test(text));
  return isNamed && others.length > 0 ? others : words;
}
