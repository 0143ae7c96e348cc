/** For programs that a test starts: they end when whoever started them is gone. */
const parent = Deno.ppid;

export function endWithParent(): void {
  setInterval(() => {
    if (Deno.ppid !== parent) Deno.exit(1);
  }, 1_000);
}
