/** The installed command, for the code blocks of a guide. It runs this checkout, from the project's folder. */
import { delimiter, join } from "node:path";
import { commandOf } from "../../e2e/process/support/process.ts";

/** Puts `pylota-webhooks` and `pmail` into a folder. @returns a PATH that finds them. */
export async function pathWithCommand(folder: string): Promise<string> {
  const bin = join(folder, "bin");
  await Deno.mkdir(bin);
  const words = commandOf("pylota-webhooks").map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
  for (const name of ["pylota-webhooks", "pmail"]) {
    await Deno.writeTextFile(
      join(bin, name),
      `#!/bin/sh\nexport PYLOTA_INVOCATION=pylota-webhooks\nexec ${words} "$@"\n`,
      { mode: 0o755 },
    );
  }
  return bin + delimiter + Deno.env.get("PATH");
}
