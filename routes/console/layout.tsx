/**
 * The frame around every page: the navigation, who is signed in, and a link to the
 * content for keyboard users.
 */
import { holds } from "../../actors/accounts/reach.ts";
import { HelpHome } from "./help/links.tsx";
import { CSRF_FIELD } from "./csrf.ts";
import { zoneName } from "./format.ts";
import type { Look } from "./look.ts";
import { linksOfPlace, linksOfService, type NavLink, type NavName } from "./nav.ts";
import type { Place } from "./reach.ts";
import type { Html, Visitor } from "./table.ts";
import { themePath } from "./theme.ts";

export interface FrameProps {
  title: string;
  body: Html;
  visitor: Visitor;
  /** The application's, in its portal. */
  look: Look | null;
  place: Place;
  nav: NavName | null;
  csrf: string;
  version: string;
  /** How many things need a person in this place. Null: not counted yet. */
  needs: number | null;
  /** What was searched for. */
  words: string;
  /** It is the response to a GET, so the script may load it again. */
  reloadable: boolean;
}

export const STYLE_PATH = "/console/assets/console.css";
export const SCRIPT_PATH = "/console/assets/console.js";
export const ICON_PATH = "/console/assets/icon.svg";

/** @param look null: the operators' console */
export function Document({ title, look, children }: { title: string; look: Look | null; children?: Html }) {
  const color = look?.color ?? null;
  return (
    <html
      lang="en"
      {...(color === null ? {} : { class: "themed" })}
      data-scheme={look?.scheme}
      data-embed-origins={look?.embed_origins.join(" ") || undefined}
    >
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content={look?.scheme ?? "light dark"} />
        <title>{title} · {look?.name ?? "Pylota webhooks"}</title>
        {look === null
          ? <link rel="icon" href={ICON_PATH} type="image/svg+xml" />
          : <link rel="icon" href={look.logo ?? "data:,"} />}
        <link rel="stylesheet" href={STYLE_PATH} />
        {color === null ? null : <link rel="stylesheet" href={themePath(color)} />}
        <script src={SCRIPT_PATH} defer></script>
      </head>
      {children}
    </html>
  );
}

/** A page outside the frame, as text. */
export const pageText = async (title: string, body: Html, look: Look | null = null): Promise<string> =>
  `<!doctype html>${await <Document title={title} look={look}>{body}</Document>}`;

export function Brand({ href }: { href: string }) {
  return (
    <a class="brand" href={href}>
      <svg width="22" height="22" viewBox="0 0 22 22" aria-hidden="true">
        <rect width="22" height="22" rx="6" fill="#2a4bbd" />
        <path d="M6 15.5V6.5h5.2a3.1 3.1 0 0 1 0 6.2H9.4" fill="none" stroke="#fff" stroke-width="2" />
        <circle cx="15" cy="15" r="1.9" fill="#9fe3c0" />
      </svg>
      Pylota webhooks
    </a>
  );
}

/** The application's own, in its portal. */
export function OwnBrand({ look: { name, logo }, href }: { look: Look; href: string }) {
  return (
    <a class="brand own" href={href}>
      {logo === null
        ? <span class="initial" aria-hidden="true">{[...name][0]}</span>
        : <img src={logo} alt="" />}
      <span>{name}</span>
    </a>
  );
}

/** The way back to the application. It leaves a frame, too. */
export const BackLink = ({ look: { name, back_url }, button = false }: { look: Look; button?: boolean }) =>
  back_url === null
    ? null
    : <a class={button ? "button primary" : "back"} href={back_url} target="_top">Back to {name}</a>;

/** Whom to ask. */
export function Support({ look }: { look: Look | null }) {
  const support = look?.support ?? null;
  if (support === null) return null;
  const mail = support.includes("@") && !support.startsWith("https:"), [user, host] = support.split("@");
  return (
    <p class="support">
      Stuck? {mail
        ? (
          <a href={`mailto:${support}`}>
            {user}@<wbr />
            {host}
          </a>
        )
        : <a href={support} target="_blank" rel="noopener">Ask {look!.name}</a>}
    </p>
  );
}

export function Frame(p: FrameProps) {
  const home = `/console/${p.place.path}`;
  return (
    <Document title={p.title} look={p.look}>
      <body>
        <a class="skip" href="#main">Skip to the content</a>
        <div class="app">
          <header class="side">
            {p.look === null ? <Brand href={home} /> : <OwnBrand look={p.look} href={home} />}
            <PlaceLink place={p.place} visitor={p.visitor} />
            <Find words={p.words} />
            <a class="button menu open" href="#menu">Menu</a>
            <a class="button menu close" href="#main">Close</a>
            <nav class="nav" id="menu" aria-label="Console">
              <NavList links={linksOfPlace(p.place, p.visitor)} current={p.nav} needs={p.needs} />
              {p.visitor.key.level === "platform"
                ? (
                  <>
                    <h2 id="nav-operation">Operation</h2>
                    <NavList
                      links={linksOfService(p.place, p.visitor)}
                      current={p.nav}
                      labelledby="nav-operation"
                    />
                  </>
                )
                : null}
            </nav>
            <div class="who">
              {p.look === null
                ? (
                  <div>
                    <b>{p.visitor.key.name}</b>
                    <div class="muted">{whoText(p.visitor)}</div>
                  </div>
                )
                : (
                  <>
                    <BackLink look={p.look} />
                    <Support look={p.look} />
                  </>
                )}
              <HelpHome visitor={p.visitor} />
              <form method="post" action="/console/sign-out">
                <input type="hidden" name={CSRF_FIELD} value={p.csrf} />
                <button class="small-button" type="submit">Sign out</button>
              </form>
              {p.look === null ? <div class="muted">Version {p.version}</div> : null}
            </div>
          </header>
          <main id="main" tabindex={-1}>
            {p.body}
            <p class="zone-note" data-reloadable={p.reloadable ? "" : undefined}>
              Times are in {zoneName()}.
            </p>
          </main>
        </div>
      </body>
    </Document>
  );
}

const LEVELS = { platform: "Whole service", partner: "Partner", tenant: "Tenant" } as const;

function PlaceLink({ place, visitor }: { place: Place; visitor: Visitor }) {
  const level = visitor.portal ? "Webhooks" : LEVELS[place.scope.level];
  const wide = visitor.key.level === "platform" || visitor.key.level === "partner";
  if (!wide) {
    return (
      <div class="place">
        <b>{place.name}</b>
        <span>{level}</span>
      </div>
    );
  }
  return (
    <a class="place" href="/console/scopes">
      <b>{place.name}</b>
      <span>
        {level} <span>Switch</span>
      </span>
    </a>
  );
}

/** Finds a tenant, an endpoint or an event, on every page. */
const Find = ({ words }: { words: string }) => (
  <form class="find" method="get" action="/console/find" role="search" aria-label="Everything">
    <input
      id="find"
      name="q"
      type="search"
      value={words}
      placeholder="Search"
      aria-label="Search by owner, id, name, URL or payload text"
      maxlength={MAX_WORDS}
      required
    />
    <kbd aria-hidden="true">/</kbd>
  </form>
);
/** Characters of a search. */
export const MAX_WORDS = 400;

function NavList({ links, current, needs = 0, labelledby }: {
  links: NavLink[];
  current: NavName | null;
  needs?: number | null;
  labelledby?: string;
}) {
  return (
    <ul {...(labelledby === undefined ? {} : { "aria-labelledby": labelledby })}>
      {links.map(({ name, href, text }) => (
        <li>
          <a href={href} {...(name === current ? { "aria-current": "page" } : {})}>
            {text}
            {name === "now" ? <Needs count={needs} /> : null}
          </a>
        </li>
      ))}
    </ul>
  );
}

/** It is renewed with the page (`console.js`). */
const Needs = ({ count }: { count: number | null }) => (
  <span id="needs" data-with="now">
    {count === null
      ? (
        <span class="badge unknown" title="Incidents are not counted yet">
          <span aria-hidden="true">?</span>
          <span class="sr">Incidents are not counted yet</span>
        </span>
      )
      : count === 0
      ? null
      : (
        <span class="badge">
          {count}
          <span class="sr">{count === 1 ? "thing needs you" : "things need you"}</span>
        </span>
      )}
  </span>
);

const whoText = ({ key }: Visitor): string =>
  `${key.level}-level key, ${holds(key, "webhooks:manage") ? "manages" : "reads"}`;

/** The body of a page that signs somebody in: one card below the brand. */
export function Door({ brand, children }: { brand: Html; children?: Html }): Html {
  return (
    <body class="door">
      <main id="main">
        {brand}
        <div class="card">
          <div class="body">{children}</div>
        </div>
      </main>
    </body>
  );
}
