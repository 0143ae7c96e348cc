/** The state of the service itself: its disk, its dead letters and the applications' outboxes. */
import { placeOf } from "../../reach.ts";
import { type ConsoleContext, page, type PageView } from "../../table.ts";
import { Head, Note } from "../../ui/kit.ts";
import { deadLettersCard } from "./dead_letters.tsx";
import { outboxesCard } from "./outboxes.tsx";
import { StorageCard, StorageWarning, storedAt } from "./storage.tsx";

const DONE: ReadonlyMap<string | null, string> = new Map([
  ["redriven", "Queued again. It runs at once, with its failure count reset."],
  ["cleared", "The report is cleared."],
  ["registered", "The type is registered. Its events are sent within a minute."],
]);

export async function systemPage(c: ConsoleContext): Promise<PageView> {
  const { services, visitor: { key } } = c, done = DONE.get(c.query.get("done"));
  const cards = await Promise.all([deadLettersCard(c), outboxesCard(c)]);
  const stored = await storedAt(services, await placeOf({ kv: services.kv, key }, "platform"), key);
  return page(
    "System",
    <>
      <Head title="System" lead={`Version ${services.config.version}`} />
      {done && <Note tone="ok" title={done} />}
      <StorageWarning stored={stored} />
      {cards}
      <StorageCard stored={stored} />
    </>,
    { nav: "system" },
  );
}
