/**
 * The half of /docs for who receives webhooks: an application's customers. It speaks in the application's name and
 * shows its event types, once `PUT /v1/branding` has set the name.
 */
import { brandingOf } from "../../actors/accounts/portal/branding.ts";
import { type ListDeps, typesSeen } from "../../actors/event_types/seen_types.ts";
import { documented } from "../../actors/event_types/documented.ts";
import { isPublic } from "../../actors/event_types/labels.ts";
import {
  EXACT_INTEGERS,
  fieldOf,
  type Framework,
  FRAMEWORKS,
  secretNameOf,
} from "../../clients/receiver_code.ts";
import { indentJson } from "../../lib/json/layout.ts";
import { DEFAULT_SCHEDULE, type RetrySchedule } from "../../lib/retries/schedule.ts";
import { describeSchedule, summarizeSchedule } from "../../lib/retries/schedule_text.ts";
import { type StoredType, storedType } from "../../lib/store/events/type_row.ts";
import { guidePage, type Guides, RECEIVERS_GUIDE } from "./guides.ts";
import { literal } from "./markdown.ts";
import { fieldTable } from "./reference/tables.ts";
import { makeSite, type Others, type Page, type Site } from "./site.ts";
import { readVersions } from "../../lib/store/events/version_list.ts";

/** Descriptions, schemas and examples that the page of types may hold (L1). Further types are only named. */
const MAX_TYPES_CHARS = 300_000;
/** A type in more chunks, or an example that is longer when indented, is only named there (L1). */
const MAX_CHUNKS = 2, MAX_EXAMPLE_CHARS = 50_000;

/** `details` is null where the page has no room for them. */
interface ShownType {
  name: string;
  description: string;
  details: Pick<StoredType, "schema" | "example"> & { indented: string } | null;
}

export const RECEIVE_PATH = "/docs/receive";
export const TYPES_PATH = "/docs/event-types";

const START = { path: RECEIVE_PATH, title: "Receive webhooks" },
  DETAILS_PATH = `/docs/${RECEIVERS_GUIDE}`;

/** What the other half links to. */
export const forCustomers = (guides: Guides): Others => ({
  after: "Customers",
  heading: "For receivers",
  pages: [START, guidePage(guides, RECEIVERS_GUIDE)],
});

/** The pages of this half. */
export const RECEIVER_PATHS: ReadonlySet<string> = new Set([
  START.path,
  DETAILS_PATH,
  TYPES_PATH,
]);

/** @param asked a payload version. Default: the last. */
export async function readReceiverSite(
  d: ListDeps,
  guides: Guides,
  schedule: RetrySchedule,
  asked?: string,
): Promise<Site> {
  const listed = await readVersions(d.kv),
    version = listed.find(({ name }) => name === asked) ?? listed.at(-1);
  const branding = await brandingOf(d.kv, null);
  const types: ShownType[] = [];
  let characters = 0;
  if (branding !== null) {
    for await (const { value: { row, chunks, read } } of typesSeen(d, { level: "platform" })) {
      if (!isPublic(row)) continue;
      const hasRoom = characters < MAX_TYPES_CHARS, description = hasRoom ? row.description : "";
      const stored = hasRoom && chunks <= MAX_CHUNKS ? await read() : null,
        texts = stored && documented(stored, { listed, rank: version?.rank ?? Infinity });
      const type = texts && storedType(row, texts.schemaText, texts.exampleText);
      const indented = type && indentJson(type.exampleText, MAX_EXAMPLE_CHARS);
      characters += description.length;
      if (type !== null) {
        characters += type.schemaText.length +
          (indented?.length ?? MAX_EXAMPLE_CHARS);
      }
      const details = type && indented !== null
        ? { schema: type.schema, example: type.example, indented }
        : null;
      types.unshift({ name: row.name, description, details });
    }
  }
  return receiverSite(
    guides,
    branding?.row.name ?? null,
    types,
    schedule,
    version && { names: listed.map(({ name }) => name), shown: version.name },
  );
}

/**
 * @param name of the application; null: nobody has set it
 * @param schedule the service's
 */
export function receiverSite(
  guides: Guides,
  name: string | null,
  types: readonly ShownType[],
  schedule = DEFAULT_SCHEDULE,
  versions?: Site["versions"],
): Site {
  const details = detailsPage(guides, schedule), pages = [startPage(details, name, types, schedule), details];
  if (types.length > 0) pages.push(typesPage(types, versions));
  return makeSite({
    name: `${name ?? "Pylota"} webhooks`,
    versions,
    home: name === null ? "/docs" : RECEIVE_PATH,
    groups: [{ section: "Receive", heading: "Receive", pages }],
  });
}

/** The guide, with the schedule in force instead of the default. */
export function detailsPage(guides: Guides, schedule: RetrySchedule): Page {
  const page = guidePage(guides, RECEIVERS_GUIDE);
  const markdown = page.markdown.replace(
    /(?<=The default retry policy is\s)[^.]+/,
    describeSchedule(schedule),
  );
  return { ...page, markdown };
}

function startPage(
  details: Page,
  name: string | null,
  types: readonly ShownType[],
  schedule: RetrySchedule,
): Page {
  const secretName = secretNameOf(name ?? ""), first = types[0];
  const fill = {
    secretName,
    type: first?.name ?? "order.paid",
    field: first === undefined ? "order_id" : fieldOf(first.details?.example),
  };
  const samples = (frameworks: readonly Framework[], exactIntegers: boolean): string =>
    frameworks.map(({ title, language, install, code }) => {
      const installed = install === null ? "" : `${language === "python" ? "#" : "//"} ${install}\n`;
      return `\`\`\`${language} ${title}\n${installed}${code({ ...fill, exactIntegers })}\`\`\``;
    }).join("\n\n");
  const whose = name === null ? "an application" : literal(name);
  const markdown = `# Receive webhooks

When something happens, ${whose} sends a signed \`POST\` to your server.

## Signature verification

**1. Store the signing secret.** Add an endpoint with your URL in the webhook settings of ${whose}. Its secret may be
shown only once. Put it in your server's environment as \`${secretName}\`.

**2. Verify the signature of each request.** Choose your framework:

${samples(FRAMEWORKS, false)}

<details>
<summary>${EXACT_INTEGERS.title}</summary>

${EXACT_INTEGERS.text}

${samples(FRAMEWORKS.filter(({ roundsIntegers }) => roundsIntegers), true)}

</details>

**3. Send a test event** from the same settings, and watch it arrive. To test on localhost, without a public URL, run
the command shown there: it forwards events to your machine.

## Responses, retries and duplicates

- **Respond within 15 seconds**, with any 2xx status. Process the event afterwards.
- **The same event may arrive twice**, with the same \`webhook-id\`. Use that to deduplicate.
- ${
    schedule.length === 0
      ? "**A failed delivery is not retried**, but you can resend it from the settings"
      : `**A failed delivery is retried** with backoff: ${summarizeSchedule(schedule)}`
  }.
- **If your endpoint receives only the data**, the body has no \`type\` or \`data\` field, and the header
  \`webhook-event-type\` names the type. Its settings show code for that.
- **If your endpoint is "Unverified"**, the code above must also
  [respond to a challenge](${details.path}#respond-to-a-challenge).
- **Your endpoint can have its own** timeout and retry schedule, in the same settings.

[${details.title}](${details.path}) has the details.${
    types.length === 0 ? "" : ` [Event types](${TYPES_PATH}) lists the events that you can receive.`
  }
`;
  return { ...START, markdown };
}

function typesPage(types: readonly ShownType[], versions: Site["versions"]): Page {
  const texts = types.map(({ name, description, details }) => {
    const parts = [`## \`${name}\``, literal(description)];
    if (details === null) {
      return `${parts.join("\n\n")}\n\nYour webhook settings show its example and fields.\n`;
    }
    const { schema, example, indented } = details;
    parts.push(
      example === null ? "This type has no example." : `\`\`\`json\n${indented}\n\`\`\``,
    );
    if (Object.keys(schema).length > 0) {
      parts.push(
        "<details>\n<summary>Fields</summary>",
        fieldTable(schema, literal),
        "</details>",
      );
    }
    return `${parts.join("\n\n")}\n`;
  });
  const links = versions?.names.map((name) => `[${literal(name)}](${TYPES_PATH}?payload_version=${name})`)
    .join(", ");
  const choice = versions
    ? ` This page shows payload version **${
      literal(versions.shown)
    }**. Your endpoint's settings name its version.\n\nVersions: ${links}`
    : "";
  const markdown = `# Event types\n\nEach example is the event's \`data\`.${choice}\n\n${texts.join("\n")}`;
  return { path: TYPES_PATH, title: "Event types", markdown };
}
