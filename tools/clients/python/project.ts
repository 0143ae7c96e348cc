/**
 * The generated files of the Python client. `pyproject.toml` is among them, so that a build from the folder has the
 * version of `deno.json` and the metadata of the wheel that the service builds without Python.
 */
import license from "../../../LICENSE" with { type: "text" };
import { ID_FIELDS, LIST_PARAMETERS } from "../../../clients/js/internal/arguments.js";
import { reservedPattern } from "../../../lib/http/event_headers.ts";
import { about, versionModule } from "../../../clients/python/about.ts";
import { RELEASE } from "../../../lib/release.ts";
import type { ClientCall } from "../calls.ts";
import { pythonRoutes } from "./routes.ts";
import { pythonTypes } from "./types.ts";

export function pythonFiles(calls: readonly ClientCall[]): Record<string, string> {
  const { module, byCall } = pythonTypes(calls), folder = "clients/python/pylota";
  return {
    "clients/python/pyproject.toml": pyproject(),
    [`${folder}/LICENSE`]: license,
    [`${folder}/types.py`]: module,
    [`${folder}/_generated/__init__.py`]: '"""Made by `deno task clients`."""\n',
    [`${folder}/_generated/routes.py`]: pythonRoutes(calls, byCall, ""),
    [`${folder}/_generated/async_routes.py`]: pythonRoutes(calls, byCall, "Async"),
    [`${folder}/_generated/fields.py`]: `ID_FIELDS = ${setOf(ID_FIELDS)}\nLIST_PARAMETERS = ${
      setOf(LIST_PARAMETERS)
    }\nRESERVED_HEADERS = "${reservedPattern()}"\n`,
    [`${folder}/_generated/version.py`]: versionModule(RELEASE),
  };
}

const setOf = (names: readonly string[]): string => `{${names.map((name) => `"${name}"`).join(", ")}}`;

const pyproject = (): string =>
  `# Made by \`deno task clients\` from about.ts and the version in deno.json.

[build-system]
requires = ["flit_core>=3.11,<5"]
build-backend = "flit_core.buildapi"

[project]
name = "${about.name}"
version = "${RELEASE}"
description = ${JSON.stringify(about.summary)}
readme = "README.md"
license = "Apache-2.0"
requires-python = "${about.python}"

[project.optional-dependencies]
${Object.entries(about.extras).map(([name, requirement]) => `${name} = ["${requirement}"]\n`).join("")}`;
