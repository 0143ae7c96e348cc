/** Asks the receiver what arrived, and refuses a measure whose deliveries were not all there and rightly signed. */
import { sleep } from "./payload.ts";
import type { Stats } from "./receiver.ts";

const GIVE_UP_MS = 300_000;

export async function forget(origin: string): Promise<void> {
  await (await fetch(`${origin}/reset`, { method: "POST" })).text();
}

export const stats = async (origin: string): Promise<Stats> => await (await fetch(`${origin}/stats`)).json();

/** Waits for so many different deliveries. @throws when they take too long */
export async function arrived(origin: string, unique: number): Promise<void> {
  try {
    await fetch(`${origin}/arrived?unique=${unique}`, { signal: AbortSignal.timeout(GIVE_UP_MS) });
  } catch (cause) {
    const found = JSON.stringify(await stats(origin));
    throw new Error(`Cannot trust this run: ${unique} deliveries expected, the receiver has ${found}`, {
      cause,
    });
  }
}

/** @throws when not exactly `unique` different deliveries arrived or a signature was wrong. */
export async function confirm(origin: string, unique: number): Promise<Stats> {
  let found = await stats(origin);
  for (let tries = 0; found.unique < unique && tries < 50; tries++) {
    await sleep(20);
    found = await stats(origin);
  }
  if (found.unique !== unique || found.bad > 0 || found.checked === 0) {
    throw new Error(
      `Cannot trust this run: ${unique} deliveries expected, the receiver has ${JSON.stringify(found)}`,
    );
  }
  return found;
}

/** Opens more ports of the receiver, so that endpoints share no connections. @returns the new origins */
export async function addOrigins(origin: string, count: number): Promise<string[]> {
  const ports: number[] = await (await fetch(`${origin}/listen?count=${count}`, { method: "POST" })).json();
  return ports.map((port) => `http://127.0.0.1:${port}`);
}
