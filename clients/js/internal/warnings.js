/** Warns, once for each message, of a slip that loses nothing. The call itself continues. */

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
