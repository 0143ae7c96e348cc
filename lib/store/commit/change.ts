/**
 * Changes of tenants, endpoints and keys: read, build, commit under checks, and again when another was
 * faster.
 */
import { ApiError } from "../../errors.ts";
import type { Committer, Unit } from "./committer.ts";

const MAX_TRIES = 12;
/** For changes that many callers make at once, as when each instance of an application registers its types. */
const MAX_CONTENDED_TRIES = 100;

/**
 * What a build hands to the committer, and what it answers once that is durable. `unit` is null when there is
 * nothing to write.
 */
export interface Change<T> {
  unit: Unit | null;
  result: T;
}

/** What an attempt returns when another writer was faster. */
export const CONFLICT: unique symbol = Symbol("conflict");
type Attempt<T> = () => Promise<T | typeof CONFLICT>;

/**
 * The last change under way of each thing, by committer. In this isolate changes of a thing run one after the
 * other.
 */
const underWay = new WeakMap<Committer, Map<string, Promise<unknown>>>();

/**
 * Runs `build` until its checks hold. `build` reads afresh each time and has no other effect. What it throws
 * comes out.
 * @param thing names what is changed. Its changes in this isolate take turns, so that the tries are left for
 * other isolates.
 * @throws ApiError 503 `unavailable` when others keep changing the same thing.
 */
export function change<T>(committer: Committer, thing: string, build: () => Promise<Change<T>>): Promise<T> {
  return serialized(committer, thing, async () => {
    const done = await retryOnConflict(async () => {
      const built = await build();
      return built.unit === null || (await committer.commit(built.unit)).ok ? built : CONFLICT;
    }, MAX_TRIES);
    return done.result;
  });
}

/** As `change`, for an `attempt` that commits by itself. */
export function changeWith<T>(committer: Committer, thing: string, attempt: Attempt<T>): Promise<T> {
  return serialized(committer, thing, () => retryOnConflict(attempt));
}

function serialized<T>(committer: Committer, thing: string, work: () => Promise<T>): Promise<T> {
  const changes = underWay.getOrInsertComputed(committer, () => new Map());
  const turn = (changes.get(thing) ?? Promise.resolve()).then(work);
  const settled = turn.catch(() => {}).then(() => {
    if (changes.get(thing) === settled) changes.delete(thing);
  });
  changes.set(thing, settled);
  return turn;
}

/**
 * A bounded loop of optimistic concurrency. It needs no pause: each conflict is another writer's progress.
 * @throws ApiError 503 `unavailable` after `maxTries` conflicts
 */
export async function retryOnConflict<T>(
  attempt: Attempt<T>,
  maxTries: number = MAX_CONTENDED_TRIES,
): Promise<T> {
  for (let tries = 0; tries < maxTries; tries++) {
    const result = await attempt();
    if (result !== CONFLICT) return result;
  }
  throw new ApiError(
    "unavailable",
    "Cannot change this now: others keep changing it.",
    "Retry in a moment.",
    undefined,
    { "retry-after": "1" },
  );
}
