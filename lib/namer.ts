/**
 * Makes names that are different from each other and from the taken ones: `OrderPaid`, then `OrderPaid2`. One that
 * cannot begin with its digit gets a `T`.
 */
export function namer(taken: readonly string[]): (wish: string) => string {
  const used = new Set(taken);
  return (wish) => {
    const name = /^[A-Za-z_]/.test(wish) ? wish : `T${wish}`;
    let free = name;
    for (let n = 2; used.has(free); n++) free = `${name}${n}`;
    used.add(free);
    return free;
  };
}
