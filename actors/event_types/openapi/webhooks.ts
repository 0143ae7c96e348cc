/** Finds the webhooks of an OpenAPI document: `webhooks` of version 3.1, and `x-webhooks` of 3.0. */
import { isMapping } from "../../../lib/json/exact_numbers.ts";
import type { Place } from "./place.ts";
import { type Resolver, WebhookFault } from "./resolver.ts";

export const WEBHOOK_SECTIONS = ["webhooks", "x-webhooks"] as const;

const METHODS = ["post", "put", "patch", "delete", "get"];
/** From the best to the worst. */
const JSON_MEDIA = [/^application\/json\s*(;|$)/i, /[/+]json\s*(;|$)/i, /^(\*|application)\/\*/];

export const isBeforeVersion31 = (document: Place): boolean =>
  /^"?3(\.0|"?$)/.test(JSON.stringify(document.at("openapi").value));

/** Adds the webhooks of a section. Some generators write both sections, and the first counts. @throws WebhookFault */
export async function addWebhooks(
  section: Place,
  resolver: Resolver,
  found: Map<string, Place>,
): Promise<void> {
  for (const webhook of (await resolver.chain(section)).at(-1)!.children) {
    if (!found.has(webhook.key)) found.set(webhook.key, webhook);
  }
}

export interface WebhookOperation {
  operation: Place;
  /** The webhook has further operations, which are not read. */
  hasOthers: boolean;
  /** The request's JSON body, if it has one. */
  media: Place | undefined;
  hasBody: boolean;
  /** The places that may describe it, the nearest first. */
  described: Place[];
  /** The places that may hold its labels, the nearest first. */
  labelled: Place[];
}

/** @throws WebhookFault */
export async function operationOf(webhook: Place, resolver: Resolver): Promise<WebhookOperation> {
  const item = await resolver.chain(webhook);
  const [operation, ...others] = METHODS.flatMap((method) => item.map((link) => link.at(method)))
    .filter(({ value }) => isMapping(value));
  if (operation === undefined) throw new WebhookFault("has no operation, such as post");
  const links = await resolver.chain(operation), labelled = [...links, ...item];
  const request = await resolver.chain(links.at(-1)!.at("requestBody"));
  const content = request.at(-1)!.at("content").children;
  const [media] = JSON_MEDIA.flatMap((form) => content.filter(({ key }) => form.test(key)));
  const described = [operation, ...item, ...request];
  return { operation, hasOthers: others.length > 0, media, hasBody: content.length > 0, described, labelled };
}

/** The first description or summary that the places have. */
export function descriptionOf(places: readonly Place[]): string {
  const texts = places.flatMap((place) => [place.text("description"), place.text("summary")]);
  return texts.find((text) => text?.trim())?.trim() ?? "";
}

/** @param skipped is told of an example whose reference leads nowhere */
export async function examplesOfMedia(
  media: Place,
  resolver: Resolver,
  skipped?: (fault: WebhookFault) => void,
): Promise<unknown[]> {
  const values = [media.at("example").value];
  for (const example of media.at("examples").children) {
    try {
      const target = (await resolver.chain(example)).at(-1)!;
      values.push(target.at("value").value ?? target.at("dataValue").value);
    } catch (error) {
      if (!(error instanceof WebhookFault)) throw error;
      skipped?.(error);
    }
  }
  return values.filter((value) => value !== undefined);
}
