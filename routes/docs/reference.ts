/**
 * The OpenAPI document as pages of Markdown: one for each part of the API with its routes, and the events that the
 * service itself sends.
 */
import { isMailType } from "../../actors/mail/types.ts";
import { REFUSALS } from "../../lib/errors.ts";
import { operationId } from "../api/openapi/document.ts";
import { mailRoutes } from "../mail/all.ts";
import { examplesOf, jsonText, type Operation } from "./examples.ts";
import { anchorOf } from "./markdown.ts";
import { fieldsOf, type Schema, typeOf } from "./schema.ts";
import type { Page } from "./site.ts";

// deno-lint-ignore no-explicit-any
type Json = any;

/** The parts of the API in reading order: the tags of their routes. A tag that is not here becomes a part. */
const PARTS: readonly { name: string; title: string; tags: readonly string[] }[] = [
  { name: "events", title: "Events", tags: ["events", "owners"] },
  { name: "event-types", title: "Event types", tags: ["event-types"] },
  { name: "tenants", title: "Tenants", tags: ["tenants"] },
  { name: "webhooks", title: "Endpoints", tags: ["webhooks"] },
  { name: "portal", title: "Customer portal", tags: ["portal-links", "branding", "portal-options"] },
  { name: "email-alerts", title: "E-mail alerts", tags: ["email-alerts"] },
  { name: "listen", title: "Listen", tags: ["listen"] },
  { name: "keys", title: "API keys", tags: ["keys"] },
  { name: "partners", title: "Partners", tags: ["partners"] },
  { name: "audit-events", title: "Audit log", tags: ["audit-events"] },
  {
    name: "service",
    title: "Service",
    tags: ["platform", "health", "ready", "metrics", "openapi.json", "packages", "docs"],
  },
  { name: "requests", title: "Erasures and exports", tags: ["erasure-requests", "exports"] },
];

const MAIL_ROUTES: ReadonlySet<string> = new Set(mailRoutes.map(operationId));

/** A page, and what it describes: routes or events. */
interface Part extends Page {
  entries: { name: string; summary: string }[];
}

/** @param turn lets the event loop go round, for all pages together take long */
export async function referencePages(
  document: Json,
  turn: () => Promise<void>,
): Promise<{ api: Page[]; mail: Page[] }> {
  const byTag = operationsByTag(document);
  const known = new Set(PARTS.flatMap(({ tags }) => tags));
  const others = [...byTag.keys()].filter((tag) => !known.has(tag))
    .map((tag) => ({ name: tag.replace(/[^a-z-]/g, "-"), title: titleOf(tag), tags: [tag] }));
  const parts: Part[] = [], mail: Part[] = [];
  for (const { name, title, tags } of [...PARTS, ...others]) {
    const operations = tags.flatMap((tag) => byTag.get(tag) ?? []);
    if (operations.length === 0) continue;
    const isMail = operations.some(({ spec }) => MAIL_ROUTES.has(spec.operationId));
    (isMail ? mail : parts).push(routesPart(name, title, operations));
    await turn();
  }
  const events = Object.entries<Json>(document.webhooks).map(([name, { post }]) => ({ name, spec: post }));
  const plainEvents = events.filter(({ name }) => !isMailType(name));
  parts.push(eventsPart("built-in-events", "Built-in events", plainEvents));
  await turn();
  mail.push(eventsPart("mail-events", "Mail events", events.filter(({ name }) => isMailType(name))));
  return { api: [overview(document, parts, mail), ...parts], mail };
}

const titleOf = (tag: string): string => tag[0]!.toUpperCase() + tag.slice(1).replaceAll("-", " ");

function operationsByTag(document: Json): Map<string, Operation[]> {
  const tags = new Map<string, Operation[]>();
  for (const [path, methods] of Object.entries<Json>(document.paths)) {
    for (const [method, spec] of Object.entries<Json>(methods)) {
      const operation = { method: method.toUpperCase(), path, spec };
      tags.set(spec.tags[0], [...tags.get(spec.tags[0]) ?? [], operation]);
    }
  }
  return tags;
}

function overview(document: Json, parts: readonly Part[], mail: readonly Part[]): Page {
  const markdown = `# API reference

Version ${document.info.version}. Authenticate with an API key: \`Authorization: Bearer pmk_…\`. Request bodies are JSON, and
unknown fields are rejected. The [OpenAPI 3.1 specification](/openapi.json) describes the whole REST API, and
[generated clients](/docs/guides/generated-clients) use [a document of their own](/openapi-webhooks.json).

- **Null.** In a request, \`null\` clears a field whose type includes it. In any other optional field it means absent.
- **Pagination.** Lists take \`limit\` and \`cursor\`. While there are more items, the response has a \`next_cursor\`:
  pass it as \`cursor\`.
- **Idempotency.** Every \`POST\` takes an \`Idempotency-Key\`, which makes it safe to retry. The same key and body
  return the first response, for 30 days.
- **Request ids.** Every response has a \`Request-Id\` header. Quote it when you ask for help.

${parts.map(contents("##")).join("\n")}
<details data-mail>
<summary>Mail</summary>

${mail.map(contents("###")).join("\n")}
</details>

## Errors

Every error response has this format. \`code\` is the error code, \`fix\` says how to resolve it, and \`retryable\` whether the same request may succeed later.

${table(document.components.schemas.Error)}

## Error codes

${errorCodeTable()}
`;
  return { path: "/docs/api", title: "Overview", markdown };
}

function errorCodeTable(): string {
  const rows = Object.entries(REFUSALS).map(([code, refusal]) =>
    `| \`${code}\` | ${refusal.status} | ${"retryable" in refusal ? "yes" : "no"} |`
  );
  return `| Code | HTTP status | Retryable |\n| --- | --- | --- |\n${rows.join("\n")}

A code that ends in \`_not_found\`, such as \`webhook_not_found\`, has the status 404.`;
}

/** What a page describes, as links. */
const contents = (depth: "##" | "###") => ({ path, title, entries }: Part): string =>
  `${depth} ${title}\n\n${
    entries.map(({ name, summary }) => `- [${code(name)}](${path}#${anchorOf(name)})\\\n  ${summary}\n`).join(
      "",
    )
  }`;

const code = (text: string): string => text.startsWith("`") ? text : `\`${text}\``;

const ABOUT_EXAMPLES =
  "In the examples `hooks` is the client of the quick start in [Node](/docs/guides/start-node) or\n" +
  "[Python](/docs/guides/start-python), which also explains `PYLOTA_URL` and `PYLOTA_KEY`.";

const routesPart = (name: string, title: string, operations: readonly Operation[]): Part => ({
  path: `/docs/api/${name}`,
  title,
  entries: operations.map(({ method, path, spec }) => ({ name: `${method} ${path}`, summary: spec.summary })),
  markdown: `# ${title}\n\n${ABOUT_EXAMPLES}\n\n${operations.map(operationText).join("\n")}`,
});

function operationText(operation: Operation): string {
  const { method, path, spec } = operation;
  const permission: string | undefined = spec["x-permission"];
  const body: Schema | undefined = spec.requestBody?.content?.["application/json"]?.schema;
  const raw = Object.keys(spec.requestBody?.content ?? {}).filter((type) => type !== "application/json");
  const parts = [
    `## ${method} ${path}`,
    `${spec.summary} ${
      permission === undefined ? "No authentication required." : `Requires \`${permission}\`.`
    }`,
    examplesOf(operation),
  ];
  const named = spec.parameters.filter((parameter: Json) => parameter.in !== "header"); // the overview has that one
  if (named.length > 0) parts.push(parameters(named));
  if (body !== undefined) parts.push("**Body**", table(body));
  if (raw.length > 0) parts.push(`Or a body of type ${raw.map(code).join(", ")}.`);
  return [...parts, ...successTexts(spec)].join("\n\n") + "\n";
}

/** Each success with its body: the usual one, which the summary describes, and then the others with their cause. */
function successTexts(spec: Json): string[] {
  const isOther = ([, { description }]: [string, Json]): number => Number(description !== spec.summary);
  const successes = Object.entries<Json>(spec.responses).filter(([status]) => status.startsWith("2"));
  return successes.sort((a, b) => isOther(a) - isOther(b)).flatMap(
    ([status, { description, content }], i) => {
      const body: Schema | undefined = content?.["application/json"]?.schema;
      const cause = i === 0 ? [] : [description];
      if (body === undefined) {
        return [`Returns ${status}${status === "204" ? " without a body" : ""}.`, ...cause];
      }
      return [`<details>\n<summary>Response ${status}</summary>`, ...cause, table(body), "</details>"];
    },
  );
}

function parameters(rows: readonly Json[]): string {
  const lines = rows.map(({ name, in: place, schema, required }) =>
    `| \`${name}\` | ${cell(typeOf(schema))}${required ? "" : ", optional"} | ${place} |`
  );
  return `| Parameter | Type | In |\n| --- | --- | --- |\n${lines.join("\n")}`;
}

/** Our own words in a table. */
const cell = (text: string): string => text.replaceAll("|", "\\|").replaceAll("<", "&lt;");

const table = (schema: Schema): string => fieldTable(schema, cell);

/**
 * The fields of a schema.
 * @param shown makes Markdown of a type or a note. Words of strangers need `literal`
 */
export function fieldTable(schema: Schema, shown: (text: string) => string): string {
  const fields = fieldsOf(schema);
  if (fields.length === 0) return shown(typeOf(schema));
  const lines = fields.map(({ path, type, required, note }) =>
    `| \`${path.replace(/[`|\s]/g, " ")}\` | ${shown(type)}${required ? "" : ", optional"} | ${shown(note)} |`
  );
  return `| Field | Type | Notes |\n| --- | --- | --- |\n${lines.join("\n")}`;
}

function eventsPart(name: string, title: string, events: readonly { name: string; spec: Json }[]): Part {
  const texts = events.map(({ name, spec }) => {
    const { data } = spec.requestBody.content["application/json"].schema.properties;
    return `## \`${name}\`

${spec.summary}

\`\`\`json
${jsonText(data.examples[0])}
\`\`\`

<details>
<summary>Fields of data</summary>

${table(data)}

</details>
`;
  });
  return {
    path: `/docs/api/${name}`,
    title,
    entries: events.map(({ name, spec }) => ({ name: `\`${name}\``, summary: spec.summary })),
    markdown: `# ${title}

The service emits these events itself. Each example is the event's \`data\`.
The [receiver's guide](/docs/guides/receive-and-verify) shows the envelope around it.

${texts.join("\n")}`,
  };
}
