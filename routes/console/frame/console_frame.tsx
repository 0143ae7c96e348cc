/** The console's frame: the sidebar with the account, and the top bar with the environment, the scope and the search. */
import { ROLE_LABELS, roleOf } from "../../../actors/accounts/keys/roles.ts";
import { isPerson } from "../../../actors/accounts/keys/people.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { CSRF_FIELD } from "../csrf.ts";
import type { Html } from "../table.ts";
import { Icon, Initials, MAX_SEARCH_CHARS } from "../ui/kit.ts";
import { Brand, Document } from "./document.tsx";
import { type FrameProps, Main } from "./main.tsx";
import { navigation, reachesTenants } from "./nav.ts";
import { homeOf } from "../reach.ts";
import { holds } from "../../../actors/accounts/model/reach.ts";

export const ConsoleFrame = (p: FrameProps): Html => (
  <Document title={p.title} look={null}>
    <body>
      <a class="skip link" href="#main">Skip to the content</a>
      <div class="console">
        <div class="rail">
          <Sidebar {...p} />
        </div>
        <div>
          <TopBar {...p} />
          <Main
            {...p}
            body={
              <>
                <ScopeNote {...p} />
                {p.body}
              </>
            }
          />
        </div>
      </div>
    </body>
  </Document>
);

/** Says that a page leaves out other tenants, and offers the other scope. */
function ScopeNote({ place, pagePlace, visitor: { key } }: FrameProps): Html {
  if (pagePlace === undefined || pagePlace.path === homeOf(key)) return null;
  const kind = pagePlace.scope.level;
  return (
    <small class="break" id="scope-note">
      This page shows only the {kind} <b>{pagePlace.name}</b>.{" "}
      {holds(key, "webhooks:read") && (pagePlace.path === place.path
        ? <a class="link" href={`/console/${homeOf(key)}`}>Switch to all tenants</a>
        : <a class="link" href={`/console/${pagePlace.path}`}>Switch to this {kind}</a>)}
    </small>
  );
}

function accessOf(key: KeyRow): string {
  const role = roleOf(key);
  if (role === null || key.level !== "platform") return `API key, ${key.level} level`;
  return isPerson(key) ? ROLE_LABELS[role] : `API key, ${ROLE_LABELS[role]}`;
}

const Sidebar = ({ place, visitor, nav, needs, csrf, version }: FrameProps): Html => (
  <aside class="sidebar" id="sidebar" popover="auto" aria-label="Sidebar">
    <Brand href="/console" />
    <nav class="nav" aria-label="Console">
      {navigation(place, visitor).map(([heading, links]) => (
        <>
          <h2>{heading}</h2>
          {links.map(([name, text, icon, href]) => (
            <a href={href} aria-current={name === nav ? "page" : undefined}>
              <Icon name={icon} />
              {text}
              {name === "dashboard" ? <IncidentCount count={needs} /> : null}
            </a>
          ))}
        </>
      ))}
    </nav>
    <button type="button" class="account row" popovertarget="account">
      <Initials name={visitor.key.name} />
      <span class="grow">
        <b class="clip">{visitor.key.name}</b>
        <small>{accessOf(visitor.key)}</small>
      </span>
      <Icon name="chevronsUpDown" class="muted" />
    </button>
    <form class="menu" id="account" popover="auto" method="post" action="/console/sign-out">
      <input type="hidden" name={CSRF_FIELD} value={csrf} />
      {visitor.key.email && <small class="break">{visitor.key.email}</small>}
      <small>Version {version}</small>
      <a href="/docs" target="_blank" rel="noopener">Docs</a>
      <button type="submit">Sign out</button>
    </form>
  </aside>
);

/** Every update of a part of the page updates this count too. */
const IncidentCount = ({ count }: { count: number | null }): Html => (
  <span id="needs" class="push" data-with="*">
    {count === 0 ? null : (
      <span class={count === null ? "count" : "count bad"}>
        {count ?? "?"}
        <span class="sr">{count === 1 ? " incident" : " incidents"}</span>
      </span>
    )}
  </span>
);

function TopBar({ place, visitor, environment, words }: FrameProps): Html {
  const scope = <b class="clip">{place.scope.level === "platform" ? "All tenants" : place.name}</b>;
  const label = "Search tenants, endpoints and events";
  return (
    <header class="topbar">
      <button
        type="button"
        class="button square ghost drawer-button"
        popovertarget="sidebar"
        aria-label="Menu"
      >
        <Icon name="menu" />
      </button>
      <span class={`environment ${/^prod/i.test(environment) ? "info" : "warn"}`}>
        <span class="dot" />
        <span class="clip">{environment}</span>
      </span>
      {reachesTenants(visitor)
        ? (
          <a class="button ghost scope" href="/console/tenants" title="Switch tenant">
            {scope}
            <Icon name="chevronsUpDown" />
          </a>
        )
        : scope}
      <button type="button" class="button ghost push" popovertarget="finder" aria-label="Search everything">
        <Icon name="search" />
        <span class="desktop-only">Search</span>
        <kbd class="desktop-only with-script" aria-hidden="true">/</kbd>
      </button>
      <form
        class="menu finder"
        id="finder"
        popover="auto"
        action="/console/find"
        role="search"
        aria-label="Everything"
      >
        <input
          id="find"
          class="input"
          type="search"
          name="q"
          value={words}
          aria-label={label}
          placeholder={label}
          maxlength={MAX_SEARCH_CHARS}
          required
          autofocus
        />
      </form>
      <a class="button ghost desktop-only" href="/docs" target="_blank" rel="noopener">
        <Icon name="bookOpen" />Docs
      </a>
    </header>
  );
}
