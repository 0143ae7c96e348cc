/** What every page of an endpoint has: its name and address, what can be done with it, and the ways to its other pages. */
import { type EndpointRow, isUnverified } from "../../../../lib/store/rows/endpoints.ts";
import { nameOf } from "../../incident_words.ts";
import type { Endpoint, Place } from "../../reach.ts";
import { type Health, healthOf } from "../../status.tsx";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Head, Pill, PostForm } from "../../ui/kit.ts";
import { UrlNotice } from "../chat/parts.tsx";
import { TlsNotice } from "../authentication/tls_notice.tsx";
import { mayManage, newOnce } from "./acts.tsx";
import { mayCreate } from "./list.tsx";
import { HeadersNotice } from "./headers.tsx";
import { AudienceMark } from "../../parts/audience.tsx";

const TABS = {
  "": "Overview",
  "/deliveries": "Deliveries",
  "/transformation": "Transformation",
  "/authentication": "Authentication",
  "/email-alerts": "Alerts",
  "/settings": "Settings",
} as const;

export const baseOf = ({ id }: Pick<EndpointRow, "id">): string => `/console/endpoints/${id}`;

/** Ways back for pages below an endpoint's own. */
export const crumbsOf = (place: Place, row?: EndpointRow): [href: string, text: string][] => [
  [`/console/${place.path}`, place.name],
  [`/console/${place.path}/endpoints`, "Endpoints"],
  ...(row === undefined ? [] : [[baseOf(row), nameOf(row)] as [string, string]]),
];

export function endpointFrame(
  c: ConsoleContext,
  { place, ...endpoint }: Endpoint & { place: Place },
  tab: keyof typeof TABS,
  title: string,
  body: Html,
  health: Health = healthOf(endpoint, c.now),
): PageView {
  const { row } = endpoint, base = baseOf(row);
  const tabs = Object.entries(TABS).filter(([path]) =>
    path !== "/transformation" && path !== "/email-alerts" || c.visitor.key.level !== "identity"
  );
  return page(
    title,
    <>
      <Head
        title={nameOf(row)}
        lead={
          <>
            <span id="health" data-with="standing">
              <Pill tone={health.tone}>{health.word}</Pill>
            </span>{" "}
            <span class="wrap">{row.url}</span>
            <AudienceMark row={row} />
          </>
        }
        crumbs={crumbsOf(place)}
      >
        {mayManage(c.visitor, endpoint) ? <Actions c={c} row={row} /> : null}
      </Head>
      <nav class="tabs" aria-label="Endpoint">
        {tabs.map(([path, text]) => (
          <a href={base + path} {...(path === tab ? { "aria-current": "page" } : {})}>{text}</a>
        ))}
      </nav>
      <UrlNotice problem={endpoint.urlProblem} place={mayCreate(place, c.visitor) ? place : null} />
      <HeadersNotice row={row} edit={mayManage(c.visitor, endpoint) ? `${base}/edit` : null} />
      <TlsNotice
        c={c}
        row={row}
        change={mayManage(c.visitor, endpoint) ? `${base}/authentication#tls` : null}
      />
      {body}
    </>,
    { place, nav: "endpoints" },
  );
}

function Actions({ c, row }: { c: ConsoleContext; row: EndpointRow }) {
  const base = baseOf(row);
  return (
    <>
      {isUnverified(row)
        ? <Act c={c} action={`${base}/verify`} busy="Verifying …">Verify</Act>
        : <Act c={c} action={`${base}/test`} busy="Sending …">Send a test</Act>}
      {row.enabled && !row.paused_at
        ? (
          <Act c={c} action={`${base}/pause`}>
            Pause<span class="sr">deliveries</span>
          </Act>
        )
        : null}
      <details class="menu">
        <summary class="button">More</summary>
        <div>
          <a href={`${base}/edit`}>Edit</a>
          <a href={`${base}/replay`}>Replay</a>
          <a href={`${base}/cancel`}>Cancel waiting events</a>
          <Act c={c} action={`${base}/${row.enabled ? "disable" : "enable"}`}>
            {row.enabled ? "Disable" : "Enable"}
          </Act>
        </div>
      </details>
    </>
  );
}

/** A button that does one thing at once. `fields` are sent with it. */
export function Act(
  { c, action, fields = {}, primary = false, busy, children }: {
    c: ConsoleContext;
    action: string;
    fields?: Record<string, string>;
    primary?: boolean;
    busy?: string;
    children?: Html;
  },
) {
  return (
    <PostForm inline action={action} csrf={c.csrf} once={newOnce(c)}>
      {Object.entries(fields).map(([name, value]) => <input type="hidden" name={name} value={value} />)}
      <button type="submit" class={primary ? "primary" : ""} {...(busy ? { "data-busy": busy } : {})}>
        {children}
      </button>
    </PostForm>
  );
}
