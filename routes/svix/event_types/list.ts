/** `GET /event-type`: the application's types that the key sees, by name. */
import * as z from "zod";
import { type ListedType, typesOf } from "../../../actors/event_types/seen_types.ts";
import { MAX_TYPE_PAGE_BYTES } from "../../../actors/event_types/documented.ts";
import { isCustomer, isShownTo } from "../../../actors/event_types/labels.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { fitted } from "../../../lib/memory.ts";
import type { Uses } from "../../server/table.ts";
import { type Page, pageOf, pageQuery, type PageSource, unknownIterator } from "../dialect/pages.ts";
import { queryFlag, uidShown } from "../dialect/schemas.ts";
import { typeSourcesOf } from "./owners.ts";
import { schemasTextOf, showEventType } from "./schemas.ts";

export const typeQuery = {
  ...pageQuery,
  archive_status: z.enum(["active", "archived", "all"]).optional(),
  /** It counts only without `archive_status`, which replaces it. */
  include_archived: queryFlag(false),
  with_content: queryFlag(false),
};
type TypeQuery = z.output<z.ZodObject<typeof typeQuery>>;

type Shown = ReturnType<typeof showEventType>;

/** An iterator that begins with `-` pages backwards, so such a name gets a prefix that no name has. */
const iteratorOf = (name: string): string => name.startsWith("-") ? `~${name}` : name;

/** A type that was only registered by first use may stem from another application's message. */
export const isVisible = (key: KeyRow, { row, whose }: Pick<ListedType, "row" | "whose">): boolean =>
  isShownTo(key, row) && !(row.first_use && whose !== key.tenant_id && isCustomer(key));

export async function listEventTypes(
  { key, services }: { key: KeyRow; services: Uses<"kv" | "timers" | "memoryBytes"> },
  query: TypeQuery,
): Promise<Page<Shown>> {
  const sources = await typeSourcesOf(services.kv, key);
  const status = query.archive_status ?? (query.include_archived ? "all" : "active");
  const source: PageSource<ListedType> = {
    defaultOrder: "ascending",
    async *scan(after, order) {
      const name = after?.replace(/^~/, "");
      if (name !== undefined && uidShown(name) === null) throw unknownIterator();
      for await (const { value } of typesOf(services, sources, name, order === "ascending")) {
        // Filtered here, so that no iterator names a hidden type. Svix's names have no slash or colon.
        const { row } = value,
          isListed = status === "all" || status === (row.archived ? "archived" : "active");
        if (isListed && isVisible(key, value) && uidShown(row.name) !== null) yield value;
      }
    },
    idOf: ({ row }) => iteratorOf(row.name),
  };
  const page = await pageOf(query, source);
  if (!query.with_content) return { ...page, data: page.data.map(({ row }) => showEventType(row, "null")) };
  return await withContent(
    page,
    query.iterator?.startsWith("-") ?? false,
    fitted(MAX_TYPE_PAGE_BYTES, services),
  );
}

/** The page ends early when the schemas are large (L1). */
async function withContent(
  page: Page<ListedType>,
  backwards: boolean,
  maxChars: number,
): Promise<Page<Shown>> {
  const data: Shown[] = [];
  let chars = 0, done = page.done;
  for (const { read } of backwards ? page.data.toReversed() : page.data) {
    if (chars >= maxChars) {
      done = false;
      break;
    }
    const type = await read();
    if (type === null) continue;
    data.push(showEventType(type, schemasTextOf(type)));
    chars += type.schemaText.length + type.schemasText.length + type.exampleText.length;
  }
  if (data.length === 0) return { ...page, data };
  if (backwards) data.reverse();
  return {
    data,
    iterator: iteratorOf(data.at(-1)!.name),
    prevIterator: `-${iteratorOf(data[0]!.name)}`,
    done,
  };
}
