/**
 * The guides of `docs/` and the changelog, in reading order. They are imported as text, so no file is read at run time.
 */
import changelog from "../../CHANGELOG.md" with { type: "text" };
import home from "../../docs/README.md" with { type: "text" };
import audit from "../../docs/audit.md" with { type: "text" };
import authentication from "../../docs/authentication.md" with { type: "text" };
import aws from "../../docs/aws.md" with { type: "text" };
import adapters from "../../docs/adapters.md" with { type: "text" };
import chat from "../../docs/chat.md" with { type: "text" };
import clients from "../../docs/clients.md" with { type: "text" };
import clocks from "../../docs/clocks.md" with { type: "text" };
import command from "../../docs/command.md" with { type: "text" };
import concepts from "../../docs/concepts.md" with { type: "text" };
import connections from "../../docs/connections.md" with { type: "text" };
import concurrency from "../../docs/concurrency.md" with { type: "text" };
import config from "../../docs/config.md" with { type: "text" };
import consoleGuide from "../../docs/console.md" with { type: "text" };
import damage from "../../docs/damage.md" with { type: "text" };
import deleteTenants from "../../docs/delete-tenants.md" with { type: "text" };
import deliveries from "../../docs/deliveries.md" with { type: "text" };
import denoDeploy from "../../docs/deno-deploy.md" with { type: "text" };
import denoKv from "../../docs/deno-kv.md" with { type: "text" };
import deploy from "../../docs/deploy.md" with { type: "text" };
import deployDeno from "../../docs/deploy-deno.md" with { type: "text" };
import durableObjects from "../../docs/durable-objects.md" with { type: "text" };
import emailAlerts from "../../docs/email-alerts.md" with { type: "text" };
import endpoints from "../../docs/endpoints.md" with { type: "text" };
import erase from "../../docs/erase.md" with { type: "text" };
import eventTypes from "../../docs/event-types.md" with { type: "text" };
import eventSchemas from "../../docs/event-schemas.md" with { type: "text" };
import exportGuide from "../../docs/export.md" with { type: "text" };
import go from "../../docs/go.md" with { type: "text" };
import generatedClients from "../../docs/generated-clients.md" with { type: "text" };
import guarantees from "../../docs/guarantees.md" with { type: "text" };
import health from "../../docs/health.md" with { type: "text" };
import java from "../../docs/java.md" with { type: "text" };
import lifecycle from "../../docs/lifecycle.md" with { type: "text" };
import limits from "../../docs/limits.md" with { type: "text" };
import logs from "../../docs/logs.md" with { type: "text" };
import mail from "../../docs/mail.md" with { type: "text" };
import monitoring from "../../docs/monitoring.md" with { type: "text" };
import moveIn from "../../docs/move-in.md" with { type: "text" };
import moveStore from "../../docs/move-store.md" with { type: "text" };
import operate from "../../docs/operate.md" with { type: "text" };
import filters from "../../docs/filters.md" with { type: "text" };
import order from "../../docs/order.md" with { type: "text" };
import outages from "../../docs/outages.md" with { type: "text" };
import performanceGuide from "../../docs/performance.md" with { type: "text" };
import portal from "../../docs/portal.md" with { type: "text" };
import postgres from "../../docs/postgres.md" with { type: "text" };
import postgresHosting from "../../docs/postgres-hosting.md" with { type: "text" };
import postgresRelay from "../../docs/postgres-relay.md" with { type: "text" };
import postgresStore from "../../docs/postgres-store.md" with { type: "text" };
import postgresUrls from "../../docs/postgres-urls.md" with { type: "text" };
import postgresViews from "../../docs/postgres-views.md" with { type: "text" };
import produce from "../../docs/produce-events.md" with { type: "text" };
import production from "../../docs/production.md" with { type: "text" };
import receive from "../../docs/receive-and-verify.md" with { type: "text" };
import rejectedEvents from "../../docs/rejected-events.md" with { type: "text" };
import reverseProxy from "../../docs/reverse-proxy.md" with { type: "text" };
import retries from "../../docs/retries.md" with { type: "text" };
import scale from "../../docs/scale.md" with { type: "text" };
import search from "../../docs/search.md" with { type: "text" };
import secrets from "../../docs/secrets.md" with { type: "text" };
import secure from "../../docs/secure.md" with { type: "text" };
import settings from "../../docs/settings.md" with { type: "text" };
import startDeno from "../../docs/start-deno.md" with { type: "text" };
import startNode from "../../docs/start-node.md" with { type: "text" };
import python from "../../docs/python.md" with { type: "text" };
import startPython from "../../docs/start-python.md" with { type: "text" };
import svixApi from "../../docs/svix-api.md" with { type: "text" };
import svixImport from "../../docs/svix-import.md" with { type: "text" };
import svixDeliveries from "../../docs/svix-deliveries.md" with { type: "text" };
import svix from "../../docs/svix.md" with { type: "text" };
import team from "../../docs/team.md" with { type: "text" };
import tenants from "../../docs/tenants.md" with { type: "text" };
import testing from "../../docs/testing.md" with { type: "text" };
import transformations from "../../docs/transformations.md" with { type: "text" };
import troubleshoot from "../../docs/troubleshoot.md" with { type: "text" };
import typeFiles from "../../docs/type-files.md" with { type: "text" };
import upgrade from "../../docs/upgrade.md" with { type: "text" };
import usage from "../../docs/usage.md" with { type: "text" };
import workers from "../../docs/workers.md" with { type: "text" };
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
      README: home,
      "start-node": startNode,
      "start-python": startPython,
      "start-deno": startDeno,
      concepts,
      production,
    },
  },
  {
    section: "Guides",
    heading: "Events",
    guides: {
      "produce-events": produce,
      testing,
      postgres,
      "durable-objects": durableObjects,
      "deno-kv": denoKv,
      order,
      "rejected-events": rejectedEvents,
    },
  },
  {
    section: "Guides",
    heading: "Event types",
    guides: {
      "event-types": eventTypes,
      "event-schemas": eventSchemas,
      "type-files": typeFiles,
    },
  },
  {
    section: "Guides",
    heading: "Endpoints",
    guides: {
      endpoints,
      deliveries,
      retries,
      authentication,
      filters,
      transformations,
      chat,
      aws,
    },
  },
  {
    section: "Guides",
    heading: "Customers",
    guides: {
      tenants,
      usage,
      portal,
      "email-alerts": emailAlerts,
      erase,
      "delete-tenants": deleteTenants,
    },
  },
  {
    section: "Guides",
    heading: "Clients",
    guides: {
      clients,
      python,
      go,
      java,
      "generated-clients": generatedClients,
      adapters,
    },
  },
  {
    section: "Guides",
    heading: "Migrate",
    guides: {
      svix,
      "svix-import": svixImport,
      "svix-deliveries": svixDeliveries,
      "move-in": moveIn,
    },
  },
  {
    section: "Operate",
    heading: "Deploy",
    guides: {
      command,
      deploy,
      "reverse-proxy": reverseProxy,
      config,
      "deploy-deno": deployDeno,
      "deno-deploy": denoDeploy,
      workers,
    },
  },
  {
    section: "Operate",
    heading: "Secure",
    guides: {
      secure,
      secrets,
      team,
      audit,
    },
  },
  {
    section: "Operate",
    heading: "On call",
    guides: {
      console: consoleGuide,
      search,
      export: exportGuide,
      health,
      outages,
      monitoring: withMetrics(monitoring, METRICS),
      logs,
      troubleshoot,
      damage,
      clocks,
    },
  },
  {
    section: "Operate",
    heading: "Maintain",
    guides: {
      operate,
      upgrade,
      lifecycle,
      scale,
      "move-store": moveStore,
    },
  },
  {
    section: "Operate",
    heading: "PostgreSQL",
    guides: {
      "postgres-store": postgresStore,
      "postgres-relay": postgresRelay,
      "postgres-hosting": postgresHosting,
    },
  },
  {
    section: "Reference",
    heading: "Service",
    guides: {
      settings,
      guarantees,
      limits,
      concurrency,
      performance: performanceGuide,
      connections,
      "postgres-urls": postgresUrls,
      "postgres-views": postgresViews,
      "svix-api": svixApi,
      changelog,
    },
  },
  { section: "Reference", heading: "Mail", mail: true, guides: { mail } },
];

/** In the half for who receives. */
const RECEIVERS: Readonly<Record<string, string>> = { "receive-and-verify": receive };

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

const pathOf = (name: string): string => name === "README" ? "/docs" : `/docs/guides/${name}`;

/** A guide's file in the project. */
export const fileOf = (name: string): string => name === "changelog" ? "CHANGELOG.md" : `docs/${name}.md`;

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
