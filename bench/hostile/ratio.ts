/** What the benchmarks of hostile input report. */
export interface Ratio {
  name: string;
  ratio: number;
  /** What it is a multiple of. */
  of: string;
  /** More is a miss. */
  most: number;
}

/** Whether the measure of this name was asked for. */
export type Wanted = (name: string) => boolean;
