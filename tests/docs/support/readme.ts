/** Reads the README's commands. */
import { blocksOf, ROOT } from "./blocks.ts";

export const NPX = /^npx -y deno@(\d+\.\d+\.\d+) /;

/** The commands in the code blocks of a section, without their comments. */
export async function commandsOf(section: string, file = "README.md"): Promise<string[]> {
  const text = await Deno.readTextFile(ROOT + file);
  const from = text.split("\n").indexOf(`## ${section}`) + 1;
  const lines = text.split("\n"), to = lines.findIndex((line, i) => i >= from && line.startsWith("## "));
  const inside = (await blocksOf(file)).filter(({ at, language }) => {
    const line = Number(at.split(":")[1]);
    return language === "sh" && line > from && (to < 0 || line <= to);
  });
  return inside.flatMap(({ code }) => code.replace(/\\\n\s*/g, "").split("\n"))
    .map((line) => line.replace(/\s+#.*$/, "").trim()).filter((line) => line !== "");
}
