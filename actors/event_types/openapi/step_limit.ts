/** Bounds the reading of a document by its steps, where no deadline can end it (L1). */

/** An OpenAPI document, under `STILL_CLOCK`. YAML is parsed in one piece, and JSON in many. */
export const MAX_METERED_OPENAPI = {
  yamlChars: 32_768,
  bundledChars: 4_000_000,
  stepsPerWebhook: 200_000,
  steps: 5_000_000,
} as const;
/** Characters that count as one step. */
export const CHARS_PER_STEP = 32;

/** The steps are used up. The message continues a sentence that begins with the document's field. */
export class TooManySteps extends Error {}

export class StepLimit {
  #steps = 0;
  #ofPiece = 0;

  /** @throws TooManySteps */
  spend(steps: number): void {
    const { stepsPerWebhook, steps: inAll } = MAX_METERED_OPENAPI;
    if ((this.#ofPiece += steps) > stepsPerWebhook) {
      throw new TooManySteps(`has a webhook that takes over ${stepsPerWebhook} steps to read`);
    }
    if ((this.#steps += steps) > inAll) throw new TooManySteps(`takes over ${inAll} steps to read`);
  }

  /** Begins the next piece. @returns the steps of the last one */
  endPiece(): number {
    const steps = this.#ofPiece;
    this.#ofPiece = 0;
    return steps;
  }

  /** `JSON.stringify`, which pays as it goes: a value that many references share is written many times. */
  stringify(value: unknown): string {
    return JSON.stringify(value, (key, inner) => {
      const text: unknown = typeof inner === "string" ? inner : inner?.rawJSON;
      this.spend(1 + (key.length + (typeof text === "string" ? text.length : 0)) / CHARS_PER_STEP);
      return inner;
    });
  }
}
