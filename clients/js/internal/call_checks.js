/** Refuses the arguments that a call would ignore, such as a misspelt idempotency key. No message has a value. */

/**
 * An option that is undefined counts as absent.
 * @param {string} caller such as `verify()`
 * @param {unknown} options
 * @param {readonly string[]} known
 * @throws TypeError
 */
export function refuseUnknownOptions(caller, options, known) {
  if (options === undefined || options === null) return;
  if (!/ (Object|Module)]$/.test(Object.prototype.toString.call(options))) {
    throw new TypeError(
      `Cannot call ${caller}: its options are not an object. Pass { ${known.join(", ")} }.`,
    );
  }
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || known.includes(name)) continue;
    const similar = known.filter((option) => normalized(option).startsWith(normalized(name)));
    const fix = similar.length === 1 ? `Did you mean ${similar[0]}?` : `It takes ${known.join(", ")}.`;
    throw new TypeError(`Cannot call ${caller}: ${JSON.stringify(name)} is not an option. ${fix}`);
  }
}

/**
 * @param {string} caller
 * @param {ArrayLike<unknown>} given all arguments of the call
 * @param {number} count how many arguments the function takes
 * @throws TypeError
 */
export function refuseSurplusArguments(caller, given, count) {
  if (ownArguments(given).slice(count).every((value) => value === undefined)) return;
  throw new TypeError(
    `Cannot call ${caller}: it takes ${count} argument${count === 1 ? "" : "s"}. Remove the others.`,
  );
}

/**
 * Leaves out the index and the array, which `ids.map(hooks.events.get)` also passes.
 * @param {ArrayLike<unknown>} given
 * @returns {unknown[]}
 */
export function ownArguments(given) {
  const all = Array.from(given), [item, index, array] = all;
  return Array.isArray(array) && typeof index === "number" && array[index] === item ? [item] : all;
}

/** @param {string} name */
const normalized = (name) => name.replace(/[_-]/g, "").toLowerCase();
