/** Reads the export of an audit log: the output of `pylota-webhooks audit list --format jsonl`, or several in a row. */
import * as z from "zod";
import { type LaterChange, laterChange } from "../../actors/promotion/protocol.ts";
import { incompleteIn } from "../../routes/api/export/formats.ts";
import { Refused } from "../command.ts";
import { fileName, readText } from "../files/read_file.ts";

const FIX =
  "Delete that line if it is torn. The file must come from: pylota-webhooks audit list --format jsonl";

const exported = laterChange.omit({ current: true }).extend({
  at: z.iso.datetime({ offset: true }).transform(Date.parse),
});

/** Exports may overlap, so each entry counts once. @throws Refused */
export async function readAuditFiles(paths: readonly string[]): Promise<LaterChange[]> {
  const entries = new Map<string, LaterChange>();
  for (const path of paths) {
    for (const [index, text] of (await readText(path)).split("\n").entries()) {
      // Files that were joined may each have begun with a byte order mark, which `trim` removes.
      const line = text.trim(), entry = line === "" ? undefined : entryIn(line);
      if (entry === null) throw notAnEntry(path, index + 1, line);
      if (entry !== undefined) entries.set(entry.id, entry);
    }
  }
  return [...entries.values()];
}

function entryIn(line: string): LaterChange | null {
  try {
    return exported.parse(JSON.parse(line));
  } catch {
    return null;
  }
}

function notAnEntry(path: string, number: number, line: string): Refused {
  const isCutOff = line.endsWith("}") && incompleteIn(line, "jsonl") !== null;
  const why = isCutOff ? "says that the export is incomplete" : "is not an audit entry in JSON";
  return new Refused(
    "invalid_file",
    `Cannot use ${fileName(path)}: line ${number} ${why}.`,
    `${FIX}. Nothing was changed.`,
  );
}
