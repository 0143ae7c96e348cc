/** The error for invalid settings. A command can throw it without loading their schemas. */
import { OperatorError } from "../errors.ts";

/** The start is refused. `faults` are all the reasons, one line each, beginning with the variable's name. */
export class ConfigError extends OperatorError {
  override name = "ConfigError";
  constructor(readonly faults: readonly string[]) {
    super(`Cannot start: the configuration is not valid.\n${faults.map((fault) => `  ${fault}`).join("\n")}`);
  }
}
