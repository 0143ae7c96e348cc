/** Saves parts of the model, so that they can roll back with a store that loses its last commits. */

export type Rollback = () => void;

/** Saves the entries of these collections. Their values must never change in place. */
export const saveEntries = (...collections: (Map<unknown, unknown> | Set<unknown>)[]): Rollback =>
  together(...collections.map((collection) => restoring(collection, [...collection.entries()])));

/** Saves a map whose values change in place. */
export const saveCopies = (map: Map<unknown, unknown>): Rollback => restoring(map, structuredClone([...map]));

export const together = (...rollbacks: Rollback[]): Rollback => () =>
  rollbacks.forEach((rollback) => rollback());

function restoring(
  collection: Map<unknown, unknown> | Set<unknown>,
  entries: [unknown, unknown][],
): Rollback {
  return () => {
    collection.clear();
    for (const [key, value] of entries) {
      if (collection instanceof Map) collection.set(key, value);
      else collection.add(key);
    }
  };
}
