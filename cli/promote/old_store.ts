/** Opens the store that `store promote --from` names. */
import { driverIn } from "../../lib/store/open_store.ts";
import { damageOfFile } from "../backup/sqlite_backup.ts";
import { CommandLineError, type Line, Refused } from "../command.ts";
import { storeArgument } from "../store_argument.ts";
import { mustExist, opened, type Place } from "../transfer/places.ts";
import { serviceUrlIn } from "../transfer/service_client.ts";

/** @throws Refused for a damaged file, whose scan may skip audit entries without an error */
export async function withOldStore(
  line: Line,
  given: string,
  work: (old: Place) => Promise<void>,
): Promise<void> {
  if (serviceUrlIn("--from", given) !== null) {
    throw new CommandLineError(
      "--from must be a store; for a running service, export its audit log and use --audit",
    );
  }
  const store = storeArgument(line, "--from", given), { storage } = line.host;
  await mustExist(storage, store, "read");
  const damage = driverIn(storage, store).can.file ? damageOfFile(store, "quick_check") : null;
  if (damage !== null) {
    throw new Refused(
      "damaged",
      `Cannot read the changes of ${store}: it is damaged (${damage}).`,
      "Use --audit with an export of its audit log. Or save what is readable with store copy --salvage, and name that copy.",
    );
  }
  await opened(line.host, store, work, { mustExist: true });
}
