/**
 * The guides of `docs/` and the changelog, in reading order. They are imported as text, so no file is read at run time.
 */
import changelog from "../../CHANGELOG.md" with { type: "text" };
import home from "../../docs/README.md" with { type: "text" };
import audit from "../../docs/operate/audit.md" with { type: "text" };
import authentication from "../../docs/guides/authentication.md" with { type: "text" };
import aws from "../../docs/guides/aws.md" with { type: "text" };
import adapters from "../../docs/guides/adapters.md" with { type: "text" };
import chat from "../../docs/guides/chat.md" with { type: "text" };
import clients from "../../docs/guides/clients.md" with { type: "text" };
import clocks from "../../docs/operate/clocks.md" with { type: "text" };
import command from "../../docs/operate/command.md" with { type: "text" };
import concepts from "../../docs/start/concepts.md" with { type: "text" };
import connections from "../../docs/reference/connections.md" with { type: "text" };
import concurrency from "../../docs/reference/concurrency.md" with { type: "text" };
import config from "../../docs/operate/config.md" with { type: "text" };
import consoleGuide from "../../docs/operate/console.md" with { type: "text" };
import damage from "../../docs/operate/damage.md" with { type: "text" };
import deleteTenants from "../../docs/guides/delete-tenants.md" with { type: "text" };
import deliveries from "../../docs/guides/deliveries.md" with { type: "text" };
import denoDeploy from "../../docs/operate/deno-deploy.md" with { type: "text" };
import denoKv from "../../docs/guides/deno-kv.md" with { type: "text" };
import deploy from "../../docs/operate/deploy.md" with { type: "text" };
import deployDeno from "../../docs/operate/deploy-deno.md" with { type: "text" };
import durableObjects from "../../docs/guides/durable-objects.md" with { type: "text" };
import emailAlerts from "../../docs/guides/email-alerts.md" with { type: "text" };
import endpoints from "../../docs/guides/endpoints.md" with { type: "text" };
import erase from "../../docs/guides/erase.md" with { type: "text" };
import eventTypes from "../../docs/guides/event-types.md" with { type: "text" };
import eventSchemas from "../../docs/guides/event-schemas.md" with { type: "text" };
import exportGuide from "../../docs/operate/export.md" with { type: "text" };
import go from "../../docs/guides/go.md" with { type: "text" };
import generatedClients from "../../docs/guides/generated-clients.md" with { type: "text" };
import guarantees from "../../docs/reference/guarantees.md" with { type: "text" };
import health from "../../docs/operate/health.md" with { type: "text" };
import java from "../../docs/guides/java.md" with { type: "text" };
import lifecycle from "../../docs/operate/lifecycle.md" with { type: "text" };
import limits from "../../docs/reference/limits.md" with { type: "text" };
import logs from "../../docs/operate/logs.md" with { type: "text" };
import mail from "../../docs/reference/mail.md" with { type: "text" };
import monitoring from "../../docs/operate/monitoring.md" with { type: "text" };
import moveIn from "../../docs/guides/move-in.md" with { type: "text" };
import moveStore from "../../docs/operate/move-store.md" with { type: "text" };
import operate from "../../docs/operate/backups.md" with { type: "text" };
import filters from "../../docs/guides/filters.md" with { type: "text" };
import order from "../../docs/guides/order.md" with { type: "text" };
import outages from "../../docs/operate/outages.md" with { type: "text" };
import performanceGuide from "../../docs/reference/performance.md" with { type: "text" };
import portal from "../../docs/guides/portal.md" with { type: "text" };
import postgres from "../../docs/guides/postgres.md" with { type: "text" };
import postgresHosting from "../../docs/operate/postgres-hosting.md" with { type: "text" };
import postgresRelay from "../../docs/operate/postgres-relay.md" with { type: "text" };
import postgresStore from "../../docs/operate/postgres-store.md" with { type: "text" };
import postgresUrls from "../../docs/reference/postgres-urls.md" with { type: "text" };
import postgresViews from "../../docs/reference/postgres-views.md" with { type: "text" };
import produce from "../../docs/guides/produce-events.md" with { type: "text" };
import production from "../../docs/start/production.md" with { type: "text" };
import receive from "../../docs/guides/receive-and-verify.md" with { type: "text" };
import rejectedEvents from "../../docs/guides/rejected-events.md" with { type: "text" };
import reverseProxy from "../../docs/operate/reverse-proxy.md" with { type: "text" };
import retries from "../../docs/guides/retries.md" with { type: "text" };
import scale from "../../docs/operate/scale.md" with { type: "text" };
import search from "../../docs/operate/search.md" with { type: "text" };
import secrets from "../../docs/operate/secrets.md" with { type: "text" };
import secure from "../../docs/operate/secure.md" with { type: "text" };
import settings from "../../docs/reference/settings.md" with { type: "text" };
import startDeno from "../../docs/start/deno.md" with { type: "text" };
import startNode from "../../docs/start/node.md" with { type: "text" };
import python from "../../docs/guides/python.md" with { type: "text" };
import startPython from "../../docs/start/python.md" with { type: "text" };
import svixApi from "../../docs/reference/svix-api.md" with { type: "text" };
import svixImport from "../../docs/guides/svix-import.md" with { type: "text" };
import svixDeliveries from "../../docs/guides/svix-deliveries.md" with { type: "text" };
import svix from "../../docs/guides/svix.md" with { type: "text" };
import team from "../../docs/operate/team.md" with { type: "text" };
import tenants from "../../docs/guides/tenants.md" with { type: "text" };
import testing from "../../docs/guides/testing.md" with { type: "text" };
import transformations from "../../docs/guides/transformations.md" with { type: "text" };
import troubleshoot from "../../docs/operate/troubleshoot.md" with { type: "text" };
import typeFiles from "../../docs/guides/type-files.md" with { type: "text" };
import upgrade from "../../docs/operate/upgrade.md" with { type: "text" };
import usage from "../../docs/guides/usage.md" with { type: "text" };
import workers from "../../docs/operate/workers.md" with { type: "text" };
import type { MetricShape } from "../../lib/runtime/instruments.ts";
import { METRICS } from "../../lib/runtime/metrics.ts";
import { PICTURES } from "./pictures.ts";
import type { Group, Page } from "./site.ts";

interface GuideGroup extends Omit<Group, "pages"> {
  /** Each guide's text by the name of its file, which is also the end of its path. */
  guides: Readonly<Record<string, string>>;
}

const GROUPS: readonly GuideGroup[] = [
  {
    section: "Start",
    heading: "Start",
    guides: {
      "README": home,
      "start/node": startNode,
      "start/python": startPython,
      "start/deno": startDeno,
      "start/concepts": concepts,
      "start/production": production,
    },
  },
  {
    section: "Guides",
    heading: "Events",
    guides: {
      "guides/produce-events": produce,
      "guides/testing": testing,
      "guides/postgres": postgres,
      "guides/durable-objects": durableObjects,
      "guides/deno-kv": denoKv,
      "guides/order": order,
      "guides/rejected-events": rejectedEvents,
    },
  },
  {
    section: "Guides",
    heading: "Event types",
    guides: {
      "guides/event-types": eventTypes,
      "guides/event-schemas": eventSchemas,
      "guides/type-files": typeFiles,
    },
  },
  {
    section: "Guides",
    heading: "Endpoints",
    guides: {
      "guides/endpoints": endpoints,
      "guides/deliveries": deliveries,
      "guides/retries": retries,
      "guides/authentication": authentication,
      "guides/filters": filters,
      "guides/transformations": transformations,
      "guides/chat": chat,
      "guides/aws": aws,
    },
  },
  {
    section: "Guides",
    heading: "Customers",
    guides: {
      "guides/tenants": tenants,
      "guides/usage": usage,
      "guides/portal": portal,
      "guides/email-alerts": emailAlerts,
      "guides/erase": erase,
      "guides/delete-tenants": deleteTenants,
    },
  },
  {
    section: "Guides",
    heading: "Clients",
    guides: {
      "guides/clients": clients,
      "guides/python": python,
      "guides/go": go,
      "guides/java": java,
      "guides/generated-clients": generatedClients,
      "guides/adapters": adapters,
    },
  },
  {
    section: "Guides",
    heading: "Migrate",
    guides: {
      "guides/svix": svix,
      "guides/svix-import": svixImport,
      "guides/svix-deliveries": svixDeliveries,
      "guides/move-in": moveIn,
    },
  },
  {
    section: "Operate",
    heading: "Deploy",
    guides: {
      "operate/command": command,
      "operate/deploy": deploy,
      "operate/reverse-proxy": reverseProxy,
      "operate/config": config,
      "operate/deploy-deno": deployDeno,
      "operate/deno-deploy": denoDeploy,
      "operate/workers": workers,
    },
  },
  {
    section: "Operate",
    heading: "Secure",
    guides: {
      "operate/secure": secure,
      "operate/secrets": secrets,
      "operate/team": team,
      "operate/audit": audit,
    },
  },
  {
    section: "Operate",
    heading: "On call",
    guides: {
      "operate/console": consoleGuide,
      "operate/search": search,
      "operate/export": exportGuide,
      "operate/health": health,
      "operate/outages": outages,
      "operate/monitoring": withMetrics(monitoring, METRICS),
      "operate/logs": logs,
      "operate/troubleshoot": troubleshoot,
      "operate/damage": damage,
      "operate/clocks": clocks,
    },
  },
  {
    section: "Operate",
    heading: "Maintain",
    guides: {
      "operate/backups": operate,
      "operate/upgrade": upgrade,
      "operate/lifecycle": lifecycle,
      "operate/scale": scale,
      "operate/move-store": moveStore,
    },
  },
  {
    section: "Operate",
    heading: "PostgreSQL",
    guides: {
      "operate/postgres-store": postgresStore,
      "operate/postgres-relay": postgresRelay,
      "operate/postgres-hosting": postgresHosting,
    },
  },
  {
    section: "Reference",
    heading: "Service",
    guides: {
      "reference/settings": settings,
      "reference/guarantees": guarantees,
      "reference/limits": limits,
      "reference/concurrency": concurrency,
      "reference/performance": performanceGuide,
      "reference/connections": connections,
      "reference/postgres-urls": postgresUrls,
      "reference/postgres-views": postgresViews,
      "reference/svix-api": svixApi,
      "reference/changelog": changelog,
    },
  },
  { section: "Reference", heading: "Mail", mail: true, guides: { "reference/mail": mail } },
];

/** In the half for who receives. */
const RECEIVERS: Readonly<Record<string, string>> = { "guides/receive-and-verify": receive };

export const guideNames: readonly string[] = [...GROUPS.map(({ guides }) => guides), RECEIVERS]
  .flatMap((guides) => Object.keys(guides));

export const guideGroups = (): Group[] =>
  GROUPS.map(({ guides, ...group }) => ({
    ...group,
    pages: Object.entries(guides).map(([name, source]) => guidePage(name, source)),
  }));

export const guideNamed = (name: string): Page => guidePage(name, RECEIVERS[name]!);

/** The Markdown of an operator's guide under these headings, each up to the next heading of any level, without pictures. */
export function guideSections(name: string, headings: readonly string[]): string {
  const { markdown } = guidePage(name, GROUPS.find(({ guides }) => name in guides)!.guides[name]!);
  return markdown.split(/^(?=#+ )/m).filter((section) => headings.includes(/ (.*)/.exec(section)![1]!)).join(
    "",
  ).replace(/^!\[[^\]]*\]\(.*\)$/gm, "");
}

/** Links to files of the project lead nowhere in the service, so they become text. */
function guidePage(name: string, source: string): Page {
  const markdown = source
    .replace(/^(```\w+) .*$/gm, "$1") // the marks of the tests
    .replace(/^<!--.*-->\n/gm, "")
    .replace(/\[((?:[^[\]]|\[[^\]]*\])*)\]\(([^)\s]+)\)/g, (link, text, href) => {
      const target = targetOf(href, name);
      return target === null ? text : link.replace(`](${href})`, `](${target})`);
    });
  return { path: pathOf(name), title: /^# (.+)$/m.exec(source)![1]!, markdown };
}

const pathOf = (name: string): string => name === "README" ? "/docs" : `/docs/${name}`;

/** A guide's file in the project. */
export const fileOf = (name: string): string =>
  name === "reference/changelog" ? "CHANGELOG.md" : `docs/${name}.md`;

/** Where a link in the guide `from` leads in the service. Null for a file of the project that is not served. */
export function targetOf(href: string, from: string): string | null {
  if (/^(https?:|#|\/)/.test(href)) return href;
  const { pathname, hash } = new URL(href, `file:///${fileOf(from)}`);
  if (PICTURES.has(pathname)) return pathname;
  const guide = guideNames.find((name) => `/${fileOf(name)}` === pathname);
  return guide === undefined ? null : pathOf(guide) + hash;
}

/** Appends a table of the metrics to a guide. A metric's `help` is the only text that explains it. */
export function withMetrics(guide: string, metrics: Readonly<Record<string, MetricShape>>): string {
  const rows = Object.entries(metrics).map(([name, { labels, help }]) =>
    `| \`${name}${labels.length > 0 ? `{${labels}}` : ""}\` | ${help} |\n`
  );
  return `${guide}\n| Metric | Meaning |\n| --- | --- |\n${rows.join("")}`;
}
