/** Advice about the signature that a source's handler checks. The command loads this file, so it imports nothing. */

export const SOURCE_SIGNATURE = "The handler must verify the raw body with the source's first secret.";
export const UNSIGNED_TEST = "A test has no provider signature, so a handler that checks it rejects it.";
