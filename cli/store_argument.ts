/** Stores and backup files that a command line names. They are checked like `PM_STORE`. */
import { locateStore } from "../lib/settings/store_location.ts";
import { CommandLineError, type Line } from "./command.ts";
import { refuseStoreConflict } from "./target_conflict.ts";

/** @param name what the user knows it by: `--to`, `FILE` @throws CommandLineError */
export function storeArgument(line: Line, name: string, given: string): string {
  const { store, fault } = locateStore(given, line.host.storage);
  if (fault !== undefined) throw new CommandLineError(`${name} ${fault}`);
  return store;
}

/** The store of an option that defaults to `PM_STORE`. Undefined: neither names one. @throws CommandLineError, Refused */
export function storeOption(line: Line, option: string): string | undefined {
  const given = line.text(option);
  if (given !== undefined) return storeArgument(line, `--${option}`, given);
  refuseStoreConflict(line);
  const { PM_STORE } = line.env;
  return PM_STORE ? storeArgument(line, "PM_STORE", PM_STORE) : undefined;
}
