/** A value together with its place in a document, which a `$ref` inside it is relative to. */
import { isMapping } from "../../../lib/json/exact_numbers.ts";
import { CHARS_PER_STEP, type StepLimit } from "./step_limit.ts";

export class Place {
  /** @param file the document's path @param key under which `parent` holds the value @param limit pays for each place below */
  constructor(
    readonly value: unknown,
    readonly file: string,
    readonly parent: Place | null = null,
    readonly key: string = "",
    readonly limit: StepLimit | null = null,
  ) {}

  /** A member or an element. Its `value` is undefined when there is none. */
  at(key: string): Place {
    const { value } = this;
    this.limit?.spend(1 + key.length / CHARS_PER_STEP);
    const has = (isMapping(value) || Array.isArray(value)) && Object.hasOwn(value, key);
    return new Place(
      has ? (value as Record<string, unknown>)[key] : undefined,
      this.file,
      this,
      key,
      this.limit,
    );
  }

  get exists(): boolean {
    return this.value !== undefined;
  }

  get children(): Place[] {
    const { value } = this;
    return isMapping(value) || Array.isArray(value) ? Object.keys(value).map((key) => this.at(key)) : [];
  }

  /** This place and those around it, the document last. */
  get ancestry(): Place[] {
    this.limit?.spend(1);
    return [this, ...this.parent?.ancestry ?? []];
  }

  get document(): Place {
    return this.parent?.document ?? this;
  }

  /** The member, if it is a string. */
  text(key: string): string | undefined {
    const { value } = this.at(key);
    if (typeof value !== "string") return undefined;
    this.limit?.spend(value.length / CHARS_PER_STEP);
    return value;
  }

  /** The place at a JSON pointer such as `/components/schemas/Order`. */
  pointedTo(pointer: string): Place {
    const keys = pointer.split("/").slice(1).map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"));
    return keys.reduce((place: Place, key) => place.at(key), this);
  }

  /** This place and all below it. */
  *descendants(): Generator<Place> {
    yield this;
    for (const child of this.children) yield* child.descendants();
  }
}
