/**
 * `deno task clients` writes the part of the client libraries that follows from the route table and from the
 * outbox's SQL. Run it after a change of either. A test fails while the files are out of date.
 */
import { reservedPattern } from "../lib/http/event_headers.ts";
import { installSql } from "../cli/commands/outbox.ts";
import { clientCalls } from "./clients/calls.ts";
import { javascriptRoutes, javascriptTypes } from "./clients/javascript.ts";
import { pythonFiles } from "./clients/python/project.ts";
import { formatted } from "./formatted.ts";
import { ROOT } from "./test/project_files.ts";

/** The files by their paths in the project. */
export async function clientFiles(): Promise<Record<string, string>> {
  const calls = await clientCalls();
  // Both languages read a JSON string as a literal. The test kits need none of the comments.
  const outboxSql = JSON.stringify(installSql({}).replace(/^ *--.*\n/gm, "").trimStart());
  return {
    "clients/js/internal/testing/outbox_sql.js":
      `// Made by \`deno task clients\`.\nexport const INSTALL_SQL =\n  ${outboxSql};\n`,
    "clients/python/pylota/_generated/outbox_sql.py":
      `# Made by \`deno task clients\`.\nINSTALL_SQL = ${outboxSql}\n`,
    "clients/js/internal/reserved_headers.js": await formatted(
      "js",
      `// Made by \`deno task clients\`.\nexport const RESERVED_HEADERS = /${reservedPattern()}/;\n`,
    ),
    "clients/js/routes.js": await formatted("js", javascriptRoutes(calls)),
    "clients/js/routes.d.ts": await formatted("ts", javascriptTypes(calls)),
    ...pythonFiles(calls),
  };
}

if (import.meta.main) {
  for (const [path, text] of Object.entries(await clientFiles())) {
    await Deno.mkdir(ROOT + path.replace(/\/[^/]+$/, ""), { recursive: true });
    await Deno.writeTextFile(ROOT + path, text);
    console.log(path);
  }
}
