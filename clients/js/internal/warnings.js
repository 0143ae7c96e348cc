/** Warns, once for each message, of what a call accepts but cannot obey. The call itself continues. */

const MAX_REMEMBERED_WARNINGS = 1_000;
/** @type {Set<string>} */
const warned = new Set();

/** @param {string} message whole sentences with the cause and the fix, and no secret */
export function warnOnce(message) {
  if (warned.has(message)) return;
  if (warned.size === MAX_REMEMBERED_WARNINGS) warned.clear();
  warned.add(message);
  console.warn(`pylota: ${message}`);
}

/**
 * Logs the service's warnings about the events that it has accepted.
 * @param {any} result of one event, or of a batch
 */
export function logEventWarnings(result) {
  for (const one of Array.isArray(result?.data) ? result.data : [result]) {
    for (const { path, message } of one?.warnings ?? []) {
      warnOnce(`An event was accepted, but ${String(path).replace(/^events\.\d+\./, "")} ${message}.`);
    }
  }
}

/**
 * Warns of options that are not an object, and of each unknown option that is not undefined. It prints no value.
 * @param {string} caller such as `verify()`
 * @param {unknown} options
 * @param {readonly string[]} known
 */
export function warnOfUnknownOptions(caller, options, known) {
  if (options === undefined || options === null) return;
  if (!/ (Object|Module)]$/.test(Object.prototype.toString.call(options))) {
    return warnOnce(`${caller} ignores options that are not an object. Pass { ${known.join(", ")} }.`);
  }
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || known.includes(name)) continue;
    const similar = known.filter((option) => normalized(option).startsWith(normalized(name)));
    const fix = similar.length === 1 ? `Did you mean ${similar[0]}?` : `It takes ${known.join(", ")}.`;
    warnOnce(`${caller} ignores the unknown option ${JSON.stringify(name)}. ${fix}`);
  }
}

/**
 * @param {string} caller
 * @param {ArrayLike<unknown>} given all arguments of the call
 * @param {number} count how many arguments the function takes
 */
export function warnOfSurplusArguments(caller, given, count) {
  const all = Array.from(given), [item, index, array] = all;
  // `ids.map(hooks.events.get)` also passes the index and the array.
  if (Array.isArray(array) && typeof index === "number" && array[index] === item) return;
  if (all.slice(count).every((value) => value === undefined)) return;
  warnOnce(`${caller} takes ${count} argument${count === 1 ? "" : "s"}, and ignores the others.`);
}

/** @param {string} name */
const normalized = (name) => name.replace(/[_-]/g, "").toLowerCase();
