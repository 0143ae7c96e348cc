/**
 * `deno task clients` writes the part of the client libraries that follows from the route table. Run it after a
 * change of a route. A test fails while the files are out of date.
 */
import { reservedPattern } from "../lib/http/event_headers.ts";
import { fileURLToPath } from "node:url";
import { clientCalls } from "./clients/calls.ts";
import { javascriptRoutes, javascriptTypes } from "./clients/javascript.ts";
import { pythonFiles } from "./clients/python/project.ts";
import { formatted } from "./formatted.ts";

const ROOT = fileURLToPath(new URL("../", import.meta.url));

/** The files by their paths in the project. */
export async function clientFiles(): Promise<Record<string, string>> {
  const calls = await clientCalls();
  return {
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
