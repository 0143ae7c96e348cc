/** Resolves once the event loop has handled the I/O that is ready. */
// deno-lint-ignore layers/effects -- the end of this turn, not a time
export const endOfTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
