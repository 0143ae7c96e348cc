/** Sorts texts with their numbers compared by value: "10" is after "9". */

/** It is created at its first use, because ICU's code and data take megabytes of memory. */
let collator: Intl.Collator | undefined;

export const compareNumerically = (a: string, b: string): number =>
  a === b ? 0 : (collator ??= new Intl.Collator("en", { numeric: true })).compare(a, b);
