/** Tabs, filters, menus and paging. They are links, popovers and `details`, so they need no script. */
import type { Html } from "../table.ts";
import { Icon } from "./icon.tsx";

/** The page's path and query with these changes, on its first page. Null or "" removes a parameter. */
export function withQuery(url: URL, changes: Readonly<Record<string, string | null>>): string {
  const query = new URLSearchParams(url.search);
  for (const [name, value] of Object.entries<string | null>({ cursor: null, ...changes })) {
    if (value) query.set(name, value);
    else query.delete(name);
  }
  return query.size === 0 ? url.pathname : `${url.pathname}?${query}`;
}

export interface Tab {
  href: string;
  text: Html;
  current: boolean;
}

/** @param p.as `segments` for a filter */
export const Tabs = (
  p: {
    label: string;
    tabs: readonly Tab[];
    as?: "segments";
    into?: string | undefined;
    children?: Html;
  },
): Html => (
  <nav class={p.as ?? "tabs"} aria-label={p.label}>
    {p.tabs.map(({ href, text, current }) => (
      <a href={href} data-into={p.into} aria-current={current ? "page" : undefined}>{text}</a>
    ))}
    {p.children}
  </nav>
);

/** A button that opens links and forms. Without `text` it is the "…" button. */
export const Menu = ({ id, text, children }: { id: string; text?: Html; children?: Html }): Html => (
  <>
    <button type="button" class={text ? "button" : "button square"} popovertarget={id}>
      {text ?? <span class="sr">More actions</span>}
      <Icon name={text ? "chevronDown" : "ellipsis"} />
    </button>
    <div class="menu" id={id} popover="auto">{children}</div>
  </>
);

export const Fold = (p: { summary: Html; open?: boolean; class?: string; children?: Html }): Html => (
  <details class={p.class} open={p.open}>
    <summary>
      <Icon name="chevronRight" />
      {p.summary}
    </summary>
    {p.children}
  </details>
);

/** The field `q` of a GET form. @param p.filter the id of a list that it filters as one types */
export const SearchBox = (p: { label: string; value?: string; filter?: string; short?: boolean }): Html => (
  <label class={p.short ? "input search short" : "input search"}>
    <Icon name="search" />
    <input
      type="search"
      name="q"
      value={p.value}
      aria-label={p.label}
      placeholder={p.label}
      maxlength={MAX_SEARCH_CHARS}
      data-filter={p.filter}
    />
  </label>
);
export const MAX_SEARCH_CHARS = 400;

/** Toggles the updates of the element with this id, which has `data-live`. */
export const Live = ({ id }: { id: string }): Html => (
  <button type="button" class="button with-script" aria-pressed="true" data-live-for={id}>
    <span class="dot ok" />Live
  </button>
);

/** Links to the next page and back to the first. Null when everything is on this page. */
export function pager(url: URL, next: string | null, [first, further] = ["Newest", "Older"]): Html {
  const isPaged = url.searchParams.has("cursor");
  if (!isPaged && next === null) return null;
  return (
    <nav class="row push" aria-label="Pages">
      {isPaged ? <a class="button small" href={withQuery(url, {})}>{first}</a> : null}
      {next === null
        ? null
        : <a class="button small" rel="next" href={withQuery(url, { cursor: next })}>{further}</a>}
    </nav>
  );
}
