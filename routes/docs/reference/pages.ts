/** The API reference as pages of Markdown: an overview, the webhook API, the built-in events, and mail apart. */
import { isMailType } from "../../../actors/mail/types.ts";
import { clientName } from "../../../clients/names.ts";
import { REFUSALS } from "../../../lib/errors.ts";
import { anchorOf } from "../markdown.ts";
import type { Page } from "../site.ts";
import { jsonText } from "./examples.ts";
import { operationText } from "./operation.ts";
import { type Part, partsOf, titleOf } from "./parts.ts";
import { table } from "./tables.ts";

// deno-lint-ignore no-explicit-any
type Json = any;

/** A page, and what it describes: routes or events. */
interface ReferencePage extends Page {
  entries: { name: string; title: string | null }[];
}

/** @param turn yields to the event loop (L1) */
export async function referencePages(
  document: Json,
  turn: () => Promise<void>,
): Promise<{ api: Page[]; mail: Page[] }> {
  const api: ReferencePage[] = [], mail: ReferencePage[] = [];
  for (const part of partsOf(document)) {
    await turn();
    (part.operations.some((operation) => clientName(operation).mail) ? mail : api).push(routesPage(part));
  }
  const events = Object.entries<Json>(document.webhooks).map(([name, { post }]) => ({ name, spec: post }));
  api.push(eventsPage("built-in-events", "Built-in events", events.filter(({ name }) => !isMailType(name))));
  await turn();
  mail.push(eventsPage("mail-events", "Mail events", events.filter(({ name }) => isMailType(name))));
  return { api: [overview(document, api, mail), ...api], mail };
}

function overview(document: Json, parts: readonly ReferencePage[], mail: readonly ReferencePage[]): Page {
  const markdown = `# API reference

Version ${document.info.version}. Authenticate with an API key: \`Authorization: Bearer pmk_…\`. Request bodies are JSON, and
unknown fields are rejected. [/openapi-webhooks.json](/openapi-webhooks.json) describes the webhook API, and you can
[generate a client](/docs/guides/clients#generate-a-client) from it. [/openapi.json](/openapi.json) also has mail, the downloads
and the built-in events.

- **Names.** In paths and fields, a \`webhook\` (\`whk_…\`) is an endpoint, and a \`delivery\` (\`dlv_…\`) is one attempt.
  When you send an event, \`event_id\` is your own id for it. On an attempt, \`event_id\` is the service's id (\`evt_…\`).
  [Concepts](/docs/start/concepts) explains the terms.
- **Null.** In a request, \`null\` clears a field whose type includes it. In any other optional field it means absent.
  An empty list never means absent.
- **Pagination.** Lists take \`limit\` and \`cursor\`. While there are more items, the response has a \`next_cursor\`:
  pass it as \`cursor\`.
- **Idempotency.** Every \`POST\` and \`DELETE\` takes an \`Idempotency-Key\`, which makes it safe to retry. The same key and body
  return the first response, for 30 days. If you generate keys, use a UUIDv7, which costs the store least.
- **Request ids.** Every response has a \`Request-Id\` header. Quote it when you ask for help.

${parts.map(contents("##")).join("\n")}
## Errors

Every error response has this format. \`code\` is the error code, \`fix\` says how to resolve it, and \`retryable\` whether the same request may succeed later.

${table(document.components.schemas.Error)}

## Error codes

${errorCodeTable()}

<details data-mail>
<summary>Mail</summary>

${mail.map(contents("###")).join("\n")}
</details>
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

/** Links to all that a page describes. `docs.js` follows them to an anchor that has moved. */
const contents = (depth: "##" | "###") => ({ path, title, entries }: ReferencePage): string => {
  const links = entries.map(({ name, title }) => {
    const href = `${path}#${anchorOf(name)}`;
    return title === null ? `- [${code(name)}](${href})\n` : `- [${title}](${href}) ${code(name)}\n`;
  });
  return `${depth} ${title}\n\n${links.join("")}`;
};

const code = (text: string): string => text.startsWith("`") ? text : `\`${text}\``;

const ABOUT_EXAMPLES =
  "In the examples `hooks` is the client of [the quick start](/docs/start/quick-start),\n" +
  "which also explains `PYLOTA_URL` and `PYLOTA_KEY`.";

function routesPage({ name, title, guide, operations }: Part): ReferencePage {
  const about = guide === undefined ? "" : `[The guide](/docs/${guide}) explains this topic. `;
  return {
    path: `/docs/api/${name}`,
    title,
    entries: operations.map((operation) => ({
      name: `${operation.method} ${operation.path}`,
      title: titleOf(operation),
    })),
    markdown: `# ${title}\n\n${about}${ABOUT_EXAMPLES}\n\n${operations.map(operationText).join("\n")}`,
  };
}

function eventsPage(
  name: string,
  title: string,
  events: readonly { name: string; spec: Json }[],
): ReferencePage {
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
    entries: events.map(({ name }) => ({ name: `\`${name}\``, title: null })),
    markdown: `# ${title}

The service emits these events itself. Each example is the event's \`data\`.
The [receiver's guide](/docs/guides/receive-and-verify) shows the envelope around it.

${texts.join("\n")}`,
  };
}
