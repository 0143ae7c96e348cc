/** Running statistics of one measure of attempts, each paired with the concurrency at which its attempt started. Pure. */

/** A merged sample gives its older values at most this weight, so that it follows a receiver that changes. */
const MAX_HISTORY = 512;
const SUMS = ["size", "x", "y", "xx", "yy", "xy"] as const;

export class Sample {
  /** x is the concurrency, and y the value. */
  readonly #sums = { size: 0, x: 0, y: 0, xx: 0, yy: 0, xy: 0 };

  add(concurrency: number, value: number): void {
    this.#sums.size++;
    this.#sums.x += concurrency;
    this.#sums.xx += concurrency * concurrency;
    this.raise(concurrency, value);
  }

  /** Replaces a value that was added as 0. */
  raise(concurrency: number, value: number): void {
    this.#sums.y += value;
    this.#sums.yy += value * value;
    this.#sums.xy += concurrency * value;
  }

  merge(other: Sample): this {
    const keep = Math.min(1, MAX_HISTORY / this.size);
    for (const name of SUMS) this.#sums[name] = this.#sums[name] * keep + other.#sums[name];
    return this;
  }

  get size(): number {
    return this.#sums.size;
  }

  get mean(): number {
    return this.#sums.y / (this.size || 1);
  }

  get concurrency(): number {
    return this.#sums.x / (this.size || 1);
  }

  get standardError(): number {
    const { size, yy } = this.#sums;
    return size < 2 ? 0 : Math.sqrt(Math.max(0, yy / size - this.mean ** 2) / (size - 1));
  }

  /** By how many standard deviations the values rise with the concurrency. */
  get trend(): number {
    return this.correlation * Math.sqrt(this.size);
  }

  /** Pearson's correlation of the values with the concurrency. */
  get correlation(): number {
    const { size, x, y, xx, yy, xy } = this.#sums, spread = (size * xx - x * x) * (size * yy - y * y);
    return spread >= 1 ? (size * xy - x * y) / Math.sqrt(spread) : 0;
  }

  /** The relative rise of the values for a relative rise of the concurrency. It is 1 where they are proportional. */
  get elasticity(): number {
    const { size, x, y, xx, xy } = this.#sums;
    return (size * xy - x * y) / (size * xx - x * x) * x / y;
  }

  /**
   * For values of 0 and 1: by how many standard deviations this sample has a higher share of ones than the other. This is
   * a likelihood-ratio test, which stays accurate for small counts.
   */
  excessOver(other: Sample): number {
    if (this.mean <= other.mean) return 0;
    const a = this.#sums, b = other.#sums;
    const gain = logLikelihood(a.y, a.size) + logLikelihood(b.y, b.size) -
      logLikelihood(a.y + b.y, a.size + b.size);
    return Math.sqrt(Math.max(0, 2 * gain));
  }
}

function logLikelihood(ones: number, size: number): number {
  const term = (count: number): number => count > 0 ? count * Math.log(count / size) : 0;
  return term(ones) + term(size - ones);
}
