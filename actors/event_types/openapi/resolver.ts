/** Follows the `$ref`s of an OpenAPI document: pointers, anchors, `$id`s and other files. No URL is fetched. */
import { splitFragment } from "../../../lib/json_schema/references.ts";
import { percentDecoded } from "../../../lib/text/text.ts";
import type { Place } from "./place.ts";
import { CHARS_PER_STEP } from "./step_limit.ts";

/** A `$ref` to another document: `address` is its part before the `#`, and `uri` is that as an absolute `$id`. */
export interface OuterReference {
  ref: string;
  address: string;
  uri: string;
}

/** Gives the document that a reference at `from` names. @throws WebhookFault */
export type LoadFile = (from: Place, reference: OuterReference) => Promise<Place>;

/** A webhook cannot be read. The message continues a sentence that begins with its name. */
export class WebhookFault extends Error {}

export class Resolver {
  readonly #main: Place;
  readonly #loadFile: LoadFile | undefined;
  /** The schemas with an `$id` in each document that was searched for one. */
  readonly #ids = new Map<Place, Place[]>();

  /** @param loadFile absent: the document must be self-contained */
  constructor(main: Place, loadFile?: LoadFile) {
    this.#loadFile = loadFile;
    this.#main = main;
  }

  /** `place`, and each place that its `$ref` leads on to. @throws WebhookFault */
  async chain(place: Place): Promise<Place[]> {
    const chain = [place];
    for (let ref = place.text("$ref"); ref !== undefined; ref = place.text("$ref")) {
      place = await this.resolve(place, ref);
      place.limit?.spend(chain.length / CHARS_PER_STEP);
      if (chain.some(({ value }) => value === place.value)) throw referenceFault(ref, "leads back to itself");
      chain.push(place);
    }
    return chain;
  }

  /** What a reference written at `from` points to. @throws WebhookFault */
  async resolve(from: Place, ref: string): Promise<Place> {
    from.limit?.spend(ref.length / CHARS_PER_STEP);
    const [address, fragment] = splitFragment(ref);
    const bases = address === ""
      ? basesOf(from)
      : [this.#withId(from, address) ?? await this.#file(from, address, ref)];
    for (const base of bases) {
      const found = find(base, percentDecoded(fragment));
      // The OpenAPI document as a whole is no schema.
      if (found?.exists && found !== this.#main) return found;
    }
    throw referenceFault(ref, "points to nothing");
  }

  #withId(from: Place, address: string): Place | undefined {
    const identified = this.#ids.getOrInsertComputed(
      from.document,
      (document) => Array.from(document.descendants().filter((place) => place.text("$id") !== undefined)),
    );
    const uri = URL.parse(address, baseUri(from))?.href;
    return identified.find((place) => place.text("$id") === address || baseUri(place) === uri);
  }

  async #file(from: Place, address: string, ref: string): Promise<Place> {
    if (this.#loadFile === undefined) {
      throw referenceFault(ref, "leads outside the document, and is not followed");
    }
    return await this.#loadFile(from, {
      ref,
      address,
      uri: URL.parse(address, baseUri(from))?.href ?? address,
    });
  }
}

export const referenceFault = (ref: string, what: string): WebhookFault =>
  new WebhookFault(`has the $ref ${JSON.stringify(ref)}, which ${what}`);

/**
 * What `#` may mean, in order: the schema around it with an `$id`, then the document. Last come the other schemas
 * around it, because one that was pasted from zod or pydantic still points to its own `#` and `#/$defs`.
 */
function basesOf(from: Place): Place[] {
  const around = from.ancestry;
  const isTopSchema = ({ key, parent }: Place) => key === "schema" || parent?.key === "schemas";
  return [
    ...around.filter((place) => place.text("$id") !== undefined),
    from.document,
    ...around.filter(isTopSchema).reverse(),
  ];
}

function find(base: Place, fragment: string): Place | undefined {
  if (fragment === "" || fragment.startsWith("/")) return base.pointedTo(fragment);
  return base.descendants().find((place) =>
    place.text("$anchor") === fragment || place.text("$id") === `#${fragment}`
  );
}

const STEPS_PER_URL = 4;

/** What the `$id`s at and around a place make of its URI. */
export const baseUri = (place: Place): string =>
  place.ancestry.reduceRight(
    (base, around) => {
      place.limit?.spend(STEPS_PER_URL + base.length / CHARS_PER_STEP);
      return URL.parse(splitFragment(around.text("$id") ?? "")[0], base)?.href ?? base;
    },
    "https://document.invalid/",
  );
