/** Returns the first wish that is free, or else the last one with a number. */
export type Namer = (wish: string, ...alternatives: string[]) => string;

/**
 * Makes names that are different from each other and from the taken ones: `OrderPaid`, then `OrderPaid2`. One that
 * cannot begin with its digit gets a `T`.
 */
export function namer(taken: readonly string[]): Namer {
  const used = new Set(taken);
  return (...wishes) => {
    const names = wishes.map((wish) => /^[A-Za-z_]/.test(wish) ? wish : `T${wish}`);
    const name = names.find((name) => !used.has(name)) ?? names.at(-1)!;
    let free = name;
    for (let n = 2; used.has(free); n++) free = `${name}${n}`;
    used.add(free);
    return free;
  };
}
