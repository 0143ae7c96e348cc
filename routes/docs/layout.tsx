/**
 * The frame of a page of /docs: the search and the pages on the left, the page's headings on the right. The page has
 * one style and one small script. The content policy allows both by their hashes, the service's pictures, and nothing else.
 */
import { hash } from "node:crypto";
import { raw } from "hono/html";
import style from "./docs.css" with { type: "text" };
import script from "./docs.js" with { type: "text" };
import { PUBLIC } from "../server/kept.ts";
import type { Group, Others, Site } from "./site.ts";

// deno-lint-ignore no-explicit-any
export type Html = any;

export interface PageProps {
  title: string;
  /** The path of this page: its entry is marked. Null: it is no page of the navigation. */
  path: string | null;
  site: Site;
  /** What the search was asked. */
  query?: string;
  /** The headings of the body: id and text. */
  headings?: readonly { id: string; text: string }[];
  body: Html;
}

const hashOf = (text: string): string => `'sha256-${hash("sha256", text, "base64")}'`;

/** Nothing comes from another host, and no other page may frame it. */
export const DOCS_HEADERS: Readonly<Record<string, string>> = {
  "content-security-policy":
    `default-src 'none'; style-src ${hashOf(style)}; script-src ${hashOf(script)}; base-uri 'none'; ` +
    "img-src 'self'; form-action 'self'; frame-ancestors 'none'",
  "cross-origin-opener-policy": "same-origin",
  "referrer-policy": "no-referrer",
  ...PUBLIC,
};

/** The whole page as text. */
export async function page(
  { title, path, site, query = "", headings = [], body }: PageProps,
): Promise<string> {
  const html = await (
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content="light dark" />
        <title>{title} · {site.name}</title>
        <style>{raw(style)}</style>
      </head>
      <body>
        <a class="skip" href="#main">Skip to the content</a>
        <header>
          <a class="brand" href={site.home}>{site.name}</a>
          <form action="/docs/search" role="search">
            <input
              id="site-search"
              type="search"
              name="q"
              value={query}
              placeholder="Search"
              aria-label="Search"
              maxlength={100}
            />
            {site.home !== "/docs" && <input type="hidden" name="half" value="receive" />}
            <kbd aria-hidden="true">/</kbd>
          </form>
          <button type="button" class="menu" popovertarget="site-pages">Menu</button>
        </header>
        <nav id="site-pages" popover="auto" aria-label="Documentation">
          {[...Map.groupBy(site.groups, ({ section }) => section)].map(([section, groups]) => (
            <section>
              <h2>{section}</h2>
              {groups.map((group) => (
                <>
                  <GroupView group={group} path={path} />
                  {site.others?.after === group.heading && <GroupView group={site.others} path={path} />}
                </>
              ))}
            </section>
          ))}
        </nav>
        <main id="main">
          {path !== null && (
            <a
              class="source"
              href={`${path}.md${site.versions ? `?payload_version=${site.versions.shown}` : ""}`}
            >
              Markdown
            </a>
          )}
          {body}
        </main>
        {headings.length > 1 && (
          <aside aria-label="On this page">
            <h2>On this page</h2>
            <ul>
              {headings.map(({ id, text }) => (
                <li>
                  <a href={`#${id}`}>{text}</a>
                </li>
              ))}
            </ul>
          </aside>
        )}
        <script>{raw(script)}</script>
      </body>
    </html>
  );
  const shown = site.hasMail
    ? String(html).replaceAll("<details data-mail", "<details open data-mail")
    : html;
  return `<!doctype html>\n${shown}`;
}

type Shown = Pick<Others, "heading" | "pages"> & Partial<Pick<Group, "section" | "mail">>;

function GroupView(
  { group: { section, heading, pages, mail }, path }: { group: Shown; path: string | null },
) {
  const entries = (
    <ul>
      {pages.map((page) => (
        <li>
          <a href={page.path} {...(page.path === path ? { "aria-current": "page" } : {})}>{page.title}</a>
        </li>
      ))}
    </ul>
  );
  if (heading === section) return entries;
  return (
    <details
      {...(mail ? { "data-mail": "" } : {})}
      {...(pages.some((page) => page.path === path) ? { open: true } : {})}
    >
      <summary>{heading}</summary>
      {entries}
    </details>
  );
}
