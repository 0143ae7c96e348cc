/** A copy between two stores that `pmail` opens itself. Development secrets go with it. */
import { realNow, realRandom } from "../../lib/runtime/ports.ts";
import { keepBeside, keptSecrets } from "../../lib/settings/local_secrets.ts";
import { type Copied, type CopyDeps, CopyDiffersError, copyRows, finishCopy } from "../../lib/store/copy.ts";
import type { Storage } from "../../lib/store/storage.ts";
import { Refused } from "../command.ts";
import { mustBeNew, mustBeStopped, type Place } from "./places.ts";

export async function copyDirectly(
  from: Place,
  to: Place,
  storage: Storage,
  progress: CopyDeps["progress"],
): Promise<Copied & { secrets: boolean }> {
  await mustBeStopped(to);
  await mustBeNew(to);
  const secrets = await keptSecrets(from.store, from.kv, storage);
  if (to.can.file && secrets !== null && !await keepBeside(to.store, secrets, realRandom, storage)) {
    throw new Refused(
      "exists",
      `Cannot copy to ${to.store}: the secrets of another store lie beside it.`,
      "Name another file.",
    );
  }
  try {
    const kept = to.can.file ? null : secrets;
    const copied = await copyRows(from.kv, to, { now: realNow, secrets: kept, progress });
    await mustBeStopped(from);
    await finishCopy(from.kv, to.kv);
    return { ...copied, secrets: secrets !== null };
  } catch (error) {
    if (!(error instanceof CopyDiffersError)) throw error;
    throw new Refused(
      "differs",
      `Cannot use the copy: ${error.message}.`,
      "Stop everything that writes to either store, and run this again: it starts over.",
    );
  }
}
