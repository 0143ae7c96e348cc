/** Links within an endpoint's page. They keep its filters, and drop the note about the last action. */
import type { ConsoleContext } from "../../table.ts";
import { withQuery } from "../../ui/kit.ts";

const TRANSIENT = { event: null, attempt: null, done: null, events: null, at: null };

export const listHref = (c: ConsoleContext, changes: Record<string, string | null>): string =>
  `${withQuery(c.url, { ...TRANSIENT, ...changes })}#deliveries`;

/** @param attempt its number. Without it the pane shows the newest attempt, also one that comes later. */
export function paneHref({ url }: Pick<ConsoleContext, "url">, event: string, attempt?: number): string {
  const cursor = url.searchParams.get("cursor");
  return `${withQuery(url, { ...TRANSIENT, cursor, event, attempt: String(attempt ?? "") })}#detail`;
}
