/** The error of a batch that has rejected events. */
import { PylotaError } from "../service.js";

export class BatchError extends PylotaError {
  name = "BatchError";

  /** @param {{ error?: { message: string, fix: string, retryable: boolean } }[]} results one for each event */
  constructor(results) {
    const errors = results.flatMap(({ error }) => error ?? []),
      first = results.findIndex(({ error }) => error);
    const { message, fix } = errors[0];
    super({
      code: "events_rejected",
      message: `Cannot send ${errors.length} of ${results.length} events. The first is at index ${first}: ` +
        (message.endsWith(fix) ? message : `${message} ${fix}`),
      fix: "The error's results say which events were accepted. Send only the others again.",
      // Sending the whole batch again would repeat its accepted events.
      retryable: errors.length === results.length && errors.every(({ retryable }) => retryable),
    });
    this.results = results;
  }
}

/**
 * @param {{ error?: any }[]} results
 * @throws BatchError
 */
export function refuseRejected(results) {
  if (results.some(({ error }) => error !== undefined)) throw new BatchError(results);
}
