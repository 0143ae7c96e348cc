/** How simulated receivers write `Retry-After`, and what the rules take it to mean. It shares no code with the parser. */

/** The receivers' clock is years behind ours, so only their `Date` header gives a time its meaning. */
const RECEIVER_NOW = Date.UTC(2015, 0, 1);

const FORMS: readonly ((seconds: number, at: number) => string)[] = [
  (seconds) => `${seconds}s`,
  (seconds) => String(seconds),
  (_, at) => new Date(at).toUTCString(),
  (_, at) => String(at / 1_000),
  (_, at) => String(at),
  (_, at) => new Date(at).toISOString(),
];

const meant = new Map<string, number>();

/** The fields of a response that asks for a wait. Their form depends on the wait, and takes no random number. */
export function askToWait(seconds: number): { retryAfter: string; headers: Record<string, string> } {
  const retryAfter = FORMS[seconds % FORMS.length]!(seconds, RECEIVER_NOW + seconds * 1_000);
  meant.set(retryAfter, seconds);
  return { retryAfter, headers: { date: new Date(RECEIVER_NOW).toUTCString() } };
}

/** @param retryAfter from `askToWait` */
export const secondsAsked = (retryAfter: string): number => meant.get(retryAfter)!;
