/**
 * Reads an untrusted OpenAPI document into event types, as a job of the side thread (L1). A webhook's body is the
 * event's data, and its schema is only documented. No file or URL is opened.
 */
import { type FieldError, invalidRequest } from "../../../lib/errors.ts";
import { parseJson } from "../../../lib/json/json.ts";
import { isMapping } from "../../../lib/json/exact_numbers.ts";
import { withoutBom } from "../../../lib/text/utf8.ts";
import { parseLargeJson, type Run } from "../../../lib/json/large.ts";
import { PIECE_MS, SIDE_WORK_MS } from "../../../lib/limits.ts";
import type { SideJob } from "../../../lib/runtime/workers/side_work.ts";
import { MAX_CUSTOM_TYPES, MAX_DESCRIPTION_CHARS, shortened } from "../custom_types.ts";
import { bundleSchema } from "./bundle_schema.ts";
import { parseYaml } from "./parse_yaml.ts";
import { Place } from "./place.ts";
import { Resolver, WebhookFault } from "./resolver.ts";
import { nameWarning, withoutLeadingSlash } from "./stated_name.ts";
import { MAX_METERED_OPENAPI, StepLimit, TooManySteps } from "./step_limit.ts";
import { isLabel, labelsOfWebhook, type WebhookLabels } from "./webhook_labels.ts";
import {
  addWebhooks,
  descriptionOf,
  examplesOfMedia,
  isBeforeVersion31,
  operationOf,
  WEBHOOK_SECTIONS,
} from "./webhooks.ts";

export interface DocumentedWebhook extends WebhookLabels {
  name: string;
  description: string;
  /** Each continues a sentence that begins with the name. */
  warnings: string[];
  /** Compact JSON, self-contained. Null: it has no JSON body. */
  schemaText: string | null;
}

/** Each schema has a copy of what it references, so a small document can stand for gigabytes. */
export const MAX_BUNDLED_CHARS = 10_000_000;
const MAX_FAULTS = 20;
const JSON_START = /^\s*\{\s*"/;
/** A step of `StepLimit`, in those of a `StepMeter`. */
const STEPS_PER_PLACE = 3;

/** `text` is JSON or YAML. `path` is its field in the request, for errors. @throws ApiError 400 */
export const readOpenApi: SideJob<{ text: string; path: string }, DocumentedWebhook[]> = {
  name: "read_openapi",
  // Aliases and references make the work independent of the text's size.
  worstMs: () => SIDE_WORK_MS,
  run: async ({ text, path }) =>
    await readWebhooks(new Place(parseDocument(text, path), ""), path, MAX_BUNDLED_CHARS),
  async runMetered({ text, path }, run) {
    const limit = new StepLimit(),
      document = new Place(await parseInPieces(text, path, run), "", null, "", limit);
    const pause = (): Promise<void> =>
      run(PIECE_MS, (meter) => meter?.count(STEPS_PER_PLACE * limit.endPiece()));
    // The first reports the last webhook's steps, and the second waits for the rest that they call for.
    const betweenWebhooks = (): Promise<void> => pause().then(pause);
    try {
      return await readWebhooks(document, path, MAX_METERED_OPENAPI.bundledChars, betweenWebhooks);
    } catch (error) {
      throw error instanceof TooManySteps
        ? invalidRequest([{ path, message: error.message }], IN_PARTS)
        : error;
    }
  },
};

async function readWebhooks(
  document: Place,
  path: string,
  maxChars: number,
  betweenWebhooks?: () => Promise<void>,
): Promise<DocumentedWebhook[]> {
  const resolver = new Resolver(document);
  const webhooks = new Map<string, Place>(), types = new Map<string, DocumentedWebhook>();
  const faults: FieldError[] = [];
  const reporting = (name: string, work: Promise<void>): Promise<void> =>
    work.catch((error) => {
      if (!(error instanceof WebhookFault)) throw error;
      faults.push({ path, message: shortened(`${JSON.stringify(shortened(name, 300))} ${error.message}`) });
    });
  for (const key of WEBHOOK_SECTIONS) {
    await reporting(key, addWebhooks(document.at(key), resolver, webhooks));
  }
  if (faults.length === 0 && webhooks.size === 0) throw refusal(path, "has no webhooks and no x-webhooks");
  if (webhooks.size > MAX_CUSTOM_TYPES) throw refusal(path, `has more than ${MAX_CUSTOM_TYPES} webhooks`);
  let chars = 0;
  const add = (type: DocumentedWebhook): void => {
    if (types.has(type.name)) throw new WebhookFault(`would be a second type named ${type.name}`);
    types.set(type.name, type);
    chars += type.description.length + (type.schemaText?.length ?? 0);
  };
  for (const [key, webhook] of webhooks) {
    await betweenWebhooks?.();
    if (faults.length < MAX_FAULTS) await reporting(key, readWebhook(webhook, resolver).then(add));
    if (chars > maxChars) {
      throw refusal(
        path,
        `has schemas of over ${maxChars / 1_000_000} MB, with their references copied in`,
      );
    }
  }
  if (faults.length > 0) throw invalidRequest(faults, FIX);
  return [...types.values()];
}

const FIX = "Correct the document. Nothing was imported.";
const IN_PARTS = "Import the document in several parts. Nothing was imported.";
const refusal = (path: string, message: string) => invalidRequest([{ path, message }], FIX);

function parseDocument(sent: string, path: string): unknown {
  const text = withoutBom(sent);
  if (text.trimStart().startsWith("```")) throw refusal(path, "begins with a Markdown code fence (```)");
  let documents: unknown[];
  try {
    // Faulty JSON is often valid YAML with another meaning, so YAML is never a second attempt.
    documents = JSON_START.test(text) ? [parseJson(text, path)] : parseYaml(text.replace(/\r\n?/g, "\n"));
  } catch (error) {
    throw error instanceof SyntaxError ? refusal(path, shortened(error.message)) : error;
  }
  if (documents.length !== 1 || !isMapping(documents[0])) throw refusal(path, "must be one OpenAPI document");
  return documents[0];
}

async function parseInPieces(text: string, path: string, run: Run): Promise<unknown> {
  if (JSON_START.test(text)) return await parseLargeJson(withoutBom(text), path, run);
  const { yamlChars } = MAX_METERED_OPENAPI;
  if (text.length <= yamlChars) return await run(PIECE_MS, () => parseDocument(text, path));
  throw invalidRequest(
    [{ path, message: `is YAML of over ${yamlChars} characters, which this service cannot read` }],
    "Send the document as JSON. Nothing was imported.",
  );
}

async function readWebhook(webhook: Place, resolver: Resolver): Promise<DocumentedWebhook> {
  const found = await operationOf(webhook, resolver), { operation, media, described } = found;
  const name = [webhook.key, operation.text("operationId"), withoutLeadingSlash(webhook.key)].find(isLabel);
  if (name === undefined) {
    throw new WebhookFault("needs a name or an operationId of letters, digits and . _ -");
  }
  const doubt = await nameWarning(name, media?.at("schema"), resolver),
    warnings = doubt === null ? [] : [doubt];
  if (name !== webhook.key) {
    warnings.push(`is the name of the webhook ${JSON.stringify(shortened(webhook.key))}`);
  }
  return {
    name,
    description: shortened(descriptionOf(described), MAX_DESCRIPTION_CHARS),
    deprecated: false,
    ...labelsOfWebhook(found, (message) => warnings.push(message)),
    warnings,
    schemaText: media?.at("schema").exists
      ? (webhook.limit ?? JSON).stringify(await schemaOf(media, resolver))
      : null,
  };
}

/** The body's examples join its schema, where test deliveries find them. */
async function schemaOf(media: Place, resolver: Resolver): Promise<unknown> {
  const schema = await bundleSchema([media.at("schema")], resolver, isBeforeVersion31(media.document));
  const examples = await examplesOfMedia(media, resolver);
  return isMapping(schema) && examples.length > 0 ? { ...schema, examples } : schema;
}
