/** Formats generated text as `deno fmt` would format its file. */
import { ROOT } from "./test/project_files.ts";

export async function formatted(language: string, text: string): Promise<string> {
  const args = ["fmt", "--ext", language, "-"];
  const child = new Deno.Command(Deno.execPath(), { args, cwd: ROOT, stdin: "piped", stdout: "piped" })
    .spawn();
  const [{ code, stdout }] = await Promise.all([
    child.output(),
    new Blob([text]).stream().pipeTo(child.stdin),
  ]);
  if (code !== 0) throw new Error("Cannot format what was made");
  return new TextDecoder().decode(stdout);
}
