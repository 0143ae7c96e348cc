/** `pmail types …`: the event types of a file become known to the service, and types of a programming language. */
import { MAX_CUSTOM_TYPES } from "../../actors/outbox/custom_types.ts";
import { canonical } from "../../lib/json_schema/run.ts";
import { type Api, openApi, segment } from "../api.ts";
import { type Command, type Line, Refused } from "../command.ts";
import { type Definition, type Definitions, readDefinitions } from "../types/definitions.ts";
import { pythonModule } from "../types/python.ts";
import { typescriptModule } from "../types/typescript.ts";

const TENANT = { value: "ID", about: "the types of this tenant alone, by your id or ten_…" };
const LANGUAGES = ["ts", "python"] as const;

const collection = (line: Line): string => {
  const tenant = line.text("tenant");
  return tenant === undefined ? "/v1/event-types" : `/v1/tenants/${segment(tenant)}/event-types`;
};

async function registered(api: Api, line: Line): Promise<Definitions> {
  const rows = await api.list(collection(line), {}, MAX_CUSTOM_TYPES);
  const named = rows.map(({ name, description, schema, example }) =>
    [name, { description, schema, example }] as const
  );
  return Object.fromEntries(named.sort(([a], [b]) => a < b ? -1 : 1));
}

/** The service keeps a schema that is `true` or `false` as an object. */
const same = (a: Definition, b: Definition): boolean => comparable(a) === comparable(b);
const comparable = ({ description, schema, example }: Definition): string =>
  canonical([description, schema === true ? {} : schema === false ? { not: {} } : schema, example ?? null]);

export const typeCommands: Command[] = [
  {
    name: "types push",
    kind: "api",
    summary: "register the event types of a file, for all tenants of your key or one of them",
    args: ["FILE"],
    options: {
      tenant: TENANT,
      check: { about: "change nothing; exit 1 when something would change" },
    },
    examples: ["pmail types push event-types.json", "pmail types push event-types.json --check"],
    async run(line) {
      const wanted = await readDefinitions(line.args[0]!), api = openApi(line);
      const there = await registered(api, line), names = Object.keys(wanted);
      const isNew = (name: string) => !Object.hasOwn(there, name);
      const changes = names.filter((name) => isNew(name) || !same(there[name]!, wanted[name]!));
      const answer = {
        new: changes.filter(isNew),
        changed: changes.filter((name) => !isNew(name)),
        unchanged: names.filter((name) => !changes.includes(name)),
      };
      if (!line.has("check")) await putAll(api, collection(line), wanted, changes);
      const lines = Object.entries(answer).map(([what, names]) => `${what}: ${names.join(", ") || "none"}`);
      line.answer(answer, lines.join("\n"));
      return line.has("check") && changes.length > 0 ? 1 : 0;
    },
  },
  {
    name: "types generate",
    kind: "api",
    summary: "print the event types as types of TypeScript or Python",
    options: {
      lang: { value: "LANG", about: "the language (needed)", choices: LANGUAGES },
      from: { value: "FILE", about: "of this file, without a service (default: what the service knows)" },
      tenant: TENANT,
      decimal: { about: "Python: amounts are Decimal, not float" },
    },
    examples: [
      "pmail types generate --lang ts --from event-types.json > events.ts",
      "pmail types generate --lang python > events.py",
    ],
    async run(line) {
      const lang = line.need("lang"), from = line.text("from");
      const types = from === undefined ? await registered(openApi(line), line) : await readDefinitions(from);
      if (Object.keys(types).length === 0) {
        throw new Refused(
          "no_types",
          "Cannot write types: there is no event type.",
          "Register one with pmail types push.",
        );
      }
      const code = lang === "ts" ? typescriptModule(types) : pythonModule(types, line.has("decimal"));
      line.answer({ lang, code }, code.trimEnd());
    },
  },
];

/** @throws Refused that says which types are registered by now. */
async function putAll(api: Api, path: string, wanted: Definitions, names: readonly string[]): Promise<void> {
  for (const [i, name] of names.entries()) {
    const { description, schema, example } = wanted[name]!;
    try {
      await api.call("PUT", `${path}/${segment(name)}`, { description, schema, example: example ?? null });
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      const fix = error.code === "scope_denied" ? "With a tenant's key, give --tenant." : error.fix;
      const done = i === 0
        ? "Nothing was changed."
        : `Registered before it: ${names.slice(0, i).join(", ")}.`;
      throw new Refused(error.code, `${name}: ${error.message} ${done}`, fix, error.details);
    }
  }
}
