/** The guides of `docs/` and the changelog, in reading order, and how each becomes a page. */
import { type Assets, readJsonAsset } from "../../lib/runtime/assets.ts";
import type { MetricShape } from "../../lib/runtime/instruments.ts";
import { LoadError } from "../../lib/runtime/loading.ts";
import { METRICS } from "../../lib/runtime/metrics.ts";
import { PICTURES } from "./pictures.ts";
import type { Group, Page } from "./site.ts";

interface GuideGroup extends Omit<Group, "pages"> {
  /** The name of each guide's file, which is also the end of its path. */
  guides: readonly string[];
}

const GROUPS: readonly GuideGroup[] = [
  {
    section: "Start",
    heading: "Start",
    guides: [
      "README",
      "start/quick-start",
      "start/first-webhook",
      "start/concepts",
      "start/production",
    ],
  },
  {
    section: "Guides",
    heading: "Events",
    guides: [
      "guides/produce-events",
      "guides/testing",
      "guides/postgres",
      "guides/mysql-sqlite",
      "guides/durable-objects",
      "guides/deno-kv",
      "guides/sources",
      "guides/order",
    ],
  },
  {
    section: "Guides",
    heading: "Event types",
    guides: [
      "guides/event-types",
      "guides/payload-versions",
    ],
  },
  {
    section: "Guides",
    heading: "Endpoints",
    guides: [
      "guides/endpoints",
      "guides/deliveries",
      "guides/retries",
      "guides/authentication",
      "guides/filters",
      "guides/transformations",
      "guides/chat",
      "guides/aws",
    ],
  },
  {
    section: "Guides",
    heading: "Customers",
    guides: [
      "guides/tenants",
      "guides/portal",
      "guides/email-alerts",
      "guides/erase",
      "guides/delete-tenants",
    ],
  },
  {
    section: "Guides",
    heading: "Clients",
    guides: [
      "guides/clients",
      "guides/python",
      "guides/go",
      "guides/java",
      "guides/adapters",
    ],
  },
  {
    section: "Guides",
    heading: "Migrate",
    guides: [
      "guides/svix",
      "guides/svix-import",
      "guides/move-in",
    ],
  },
  {
    section: "Operate",
    heading: "Deploy",
    guides: [
      "operate/command",
      "operate/deploy",
      "operate/reverse-proxy",
      "operate/config",
      "operate/deno-deploy",
      "operate/workers",
    ],
  },
  {
    section: "Operate",
    heading: "Secure",
    guides: [
      "operate/secure",
      "operate/secrets",
      "operate/team",
      "operate/audit",
    ],
  },
  {
    section: "Operate",
    heading: "On call",
    guides: [
      "operate/console",
      "operate/search",
      "operate/health",
      "operate/outages",
      "operate/monitoring",
      "operate/troubleshoot",
      "operate/damage",
    ],
  },
  {
    section: "Operate",
    heading: "Maintain",
    guides: [
      "operate/backups",
      "operate/restore",
      "operate/upgrade",
      "operate/scale",
      "operate/move-store",
    ],
  },
  {
    section: "Operate",
    heading: "PostgreSQL",
    guides: [
      "operate/postgres-store",
      "operate/postgres-relay",
    ],
  },
  {
    section: "Reference",
    heading: "Service",
    guides: [
      "reference/settings",
      "reference/guarantees",
      "reference/limits",
      "reference/performance",
      "reference/sizing",
      "reference/postgres-urls",
      "reference/postgres-views",
      "reference/svix-api",
      "reference/svix-differences",
      "reference/changelog",
    ],
  },
  {
    section: "Reference",
    heading: "Applications",
    guides: [
      "reference/statuses",
      "reference/tenants",
      "reference/event-types",
      "reference/files",
      "reference/clients",
      "reference/outbox",
      "reference/sources",
      "reference/providers",
    ],
  },
  {
    section: "Reference",
    heading: "Delivery",
    guides: [
      "reference/endpoints",
      "reference/destinations",
      "reference/transformations",
      "reference/deliveries",
      "reference/order",
      "reference/concurrency",
      "reference/connections",
      "reference/alerts",
      "reference/console",
      "reference/portal",
    ],
  },
  {
    section: "Reference",
    heading: "Operations",
    guides: [
      "reference/command-line",
      "reference/security",
      "reference/operations",
      "reference/copies",
      "reference/telemetry",
      "reference/platforms",
    ],
  },
  {
    section: "Reference",
    heading: "Mail",
    mail: true,
    guides: [
      "reference/mail",
    ],
  },
];

/** In the half for who receives. */
export const RECEIVERS_GUIDE = "guides/receive-and-verify";
/** The guide that ends with the table of metrics. */
const METRICS_GUIDE = "operate/monitoring";

export const guideNames: readonly string[] = [...GROUPS.flatMap(({ guides }) => guides), RECEIVERS_GUIDE];

/** The source of each guide by its name. */
export type Guides = Readonly<Record<string, string>>;

/** The navigation needs every guide, and on Workers each read is a subrequest. So the guides are one asset. */
export const GUIDES_ASSET = "docs/guides.json";

export async function readGuides(assets: Assets): Promise<Guides> {
  const guides = await readJsonAsset<Guides>(assets, GUIDES_ASSET);
  if (guideNames.some((name) => !(name in guides))) throw new LoadError(GUIDES_ASSET, "other_release");
  return { ...guides, [METRICS_GUIDE]: withMetrics(guides[METRICS_GUIDE]!, METRICS) };
}

export const guideGroups = (sources: Guides): Group[] =>
  GROUPS.map(({ guides, ...group }) => ({ ...group, pages: guides.map((name) => guidePage(sources, name)) }));

/** The Markdown of an operator's guide under these headings, each up to the next heading of any level, without pictures. */
export function guideSections(guides: Guides, name: string, headings: readonly string[]): string {
  const { markdown } = guidePage(guides, name);
  return markdown.split(/^(?=#+ )/m).filter((section) => headings.includes(/ (.*)/.exec(section)![1]!)).join(
    "",
  ).replace(/^!\[[^\]]*\]\(.*\)$/gm, "");
}

/** Links to files of the project lead nowhere in the service, so they become text. */
export function guidePage(guides: Guides, name: string): Page {
  const source = guides[name]!;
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
