import { OperatorError } from "../../errors.ts";

/** A command or a library has met a store, or a row of it, that only a migration can read. */
export class UnmigratedStoreError extends OperatorError {
  override name = "UnmigratedStoreError";
  constructor() {
    super(
      "Cannot read this store yet: this release has not migrated it. Start the service on it, and try again.",
    );
  }
}
