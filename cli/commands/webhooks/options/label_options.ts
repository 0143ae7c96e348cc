/** An endpoint's `external_id` and `metadata` on the command line. */
import { CommandLineError, type Line } from "../../../command.ts";
import type { OptionGroup } from "../option_group.ts";
import { entriesOf } from "../../../option_warnings.ts";

function entryOf(text: string): [string, string] {
  const at = text.indexOf("=");
  if (at < 1) throw new CommandLineError("--metadata must be KEY=VALUE");
  return [text.slice(0, at), text.slice(at + 1)];
}

export const labelOptions: OptionGroup = {
  options: {
    "external-id": { value: "ID", about: "your own id of it; other commands take it with --tenant" },
    metadata: { value: "KEY=VALUE", about: "a note of your own; the others stay", many: true },
  },
  unset: { "external-id": "external_id", metadata: "metadata" },
  fields(line: Line): Record<string, unknown> {
    const entries = line.all("metadata").map(entryOf);
    for (const [key] of entries.filter(([, value]) => /,\s*[\w.-]+=/.test(value))) {
      line.remark(
        `warning: --metadata is not split at commas, so ${key} gets the whole text. Repeat the option for each key.`,
      );
    }
    return {
      external_id: line.text("external-id"),
      metadata: entriesOf("metadata", entries),
    };
  },
  show: ({ external_id, svix_id, metadata = {} }) => [
    ["external id", external_id],
    ["svix id", svix_id],
    ["metadata", Object.keys(metadata).length > 0 ? JSON.stringify(metadata) : null],
  ],
};
