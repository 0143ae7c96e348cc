/** The heading that the lists of accepted and of rejected events share. */
import { count } from "../../format.ts";
import type { Place } from "../../reach.ts";
import type { Html } from "../../table.ts";
import { Head, Tabs } from "../../ui/kit.ts";

interface EventsHeadProps {
  place: Place;
  tab: "accepted" | "rejected";
  /** The number of recently rejected events. Null: the visitor may not see them, so there are no tabs. */
  rejected: number | null;
  /** The searched words, which the other tab keeps. */
  search: string | null;
  /** The page's actions. */
  children?: Html;
}

export function EventsHead({ place, tab, rejected, search, children }: EventsHeadProps): Html {
  const list = `/console/${place.path}/events`,
    query = search ? `?${new URLSearchParams({ q: search })}` : "";
  const badge = rejected ? <span class="count bad">{count(rejected)}</span> : null;
  const tabs = [
    { href: list + query, text: "Accepted", current: tab === "accepted" },
    { href: `${list}/rejected${query}`, text: <>Rejected {badge}</>, current: tab === "rejected" },
  ];
  return (
    <div>
      <Head title="Events">{children}</Head>
      {rejected === null ? null : <Tabs label="Events" tabs={tabs} />}
    </div>
  );
}
