/** `pylota-webhooks types …`: the event types of a file become known to the service, and types of a programming language. */
import type { FieldError } from "../../lib/errors.ts";
import { openApi, segment } from "../api.ts";
import { type Command, type Line, Refused } from "../command.ts";
import { checkTarget, confirmBreaking } from "../config/target.ts";
import { confirmLoss } from "../service_target.ts";
import { type Definitions, ofType, schemaFindings } from "./definition.ts";
import { BODY_KINDS } from "./openapi/webhooks.ts";
import { effectsOfPush, risksOfPush } from "./push_effects.ts";
import { pythonModule } from "./python.ts";
import { readTypes, type TypesFile } from "./read_types.ts";
import { checkRoom, isSame, listTypes, putTypes, withDocumentedSchemas } from "./registry.ts";
import { typescriptModule } from "./typescript.ts";

const TENANT = { value: "ID", about: "only the types of this tenant, by your id or ten_…" };
const BODY = {
  value: "KIND",
  about: "OpenAPI: a webhook's body is the data, or an envelope around it (default auto)",
  choices: BODY_KINDS,
};
const LANGUAGES = ["ts", "python"] as const;

const collection = (line: Line): string => {
  const tenant = line.text("tenant");
  return tenant === undefined ? "/v1/event-types" : `/v1/tenants/${segment(tenant)}/event-types`;
};

async function typesOfFile(line: Line, path: string): Promise<TypesFile> {
  const file = await readTypes(path, line);
  if (file.config?.sections.length === 0) {
    file.config.refuse([{ path: "types", message: "is missing, and this command reads only that section" }]);
  }
  return file;
}

async function typesOfService(line: Line): Promise<Definitions> {
  const api = openApi(line), types = await listTypes(api, collection(line));
  if (![...types.values()].some(({ details }) => details.schemas)) return withDocumentedSchemas(types, []);
  // Without the list, the generated code would lack the older forms that producers must send.
  const { versions } = await api.call("GET", "/v1/payload-versions");
  return withDocumentedSchemas(types, versions);
}

/** The options of `types generate` that its other options leave without an effect. */
function unusedOptions(line: Line): FieldError[] {
  const unused = (name: string, when: string): FieldError[] =>
    line.values[name] === undefined ? [] : [{ path: `--${name}`, message: `has no effect ${when}` }];
  return [
    ...line.text("from") === undefined ? unused("body", "without --from") : unused("tenant", "with --from"),
    ...line.text("lang") === "ts"
      ? ["decimal", "client"].flatMap((name) => unused(name, "with --lang ts"))
      : [],
  ];
}

/** A command that changes one type. @param done the word for the result */
const changeCommand = (
  verb: string,
  done: string,
  summary: string,
  method: string,
  body?: object,
): Command => ({
  name: `types ${verb}`,
  kind: "api",
  summary,
  args: ["NAME"],
  options: { tenant: TENANT },
  examples: [`pylota-webhooks types ${verb} order.payed`],
  async run(line) {
    const name = line.args[0]!;
    await openApi(line).call(method, `${collection(line)}/${segment(name)}`, body);
    line.answer({ name, [done]: true }, `${done} ${name}`);
  },
});

const deleteCommand = changeCommand(
  "delete",
  "deleted",
  "delete a type; its stored events are still delivered",
  "DELETE",
);

export const typeCommands: Command[] = [
  {
    name: "types list",
    kind: "api",
    summary: "list the event types",
    options: { tenant: TENANT, archived: { about: "also those that are archived" } },
    examples: ["pylota-webhooks types list --archived"],
    async run(line) {
      const types = await listTypes(openApi(line), collection(line), line.has("archived"));
      const data = Array.from(types, ([name, { scope, description, archived, details }]) => (
        { name, scope, description, archived, deprecated: details.deprecated }
      ));
      const lines = data.map(({ name, archived, deprecated }) =>
        name + (archived ? " (archived)" : deprecated ? " (deprecated)" : "")
      );
      line.answer({ data }, lines.join("\n") || "There is no event type.");
    },
  },
  changeCommand(
    "archive",
    "archived",
    "hide a type from lists; its subscriptions and events continue",
    "PATCH",
    { archived: true },
  ),
  changeCommand("restore", "restored", "offer an archived type again", "PATCH", { archived: false }),
  {
    ...deleteCommand,
    options: { ...deleteCommand.options, yes: { about: "confirm: this cannot be undone" } },
    examples: ["pylota-webhooks types delete order.payed --yes"],
    async run(line) {
      const audience = line.text("tenant") ? "this tenant" : "every tenant that your key reaches";
      await confirmLoss(
        line,
        `the type is deleted for ${audience}, and cannot be restored ("types archive" can be undone)`,
      );
      await deleteCommand.run(line);
    },
  },
  {
    name: "types push",
    kind: "api",
    summary:
      "register the event types of a types, OpenAPI or configuration file, for all your tenants or one",
    args: ["FILE"],
    options: {
      tenant: TENANT,
      check: { about: "change nothing; exit 1 when something would change" },
      body: BODY,
    },
    examples: [
      "pylota-webhooks types push event-types.json",
      "pylota-webhooks types push event-types.json --check",
      "pylota-webhooks types push openapi.yaml",
    ],
    async run(line) {
      const { types, warnings, config } = await typesOfFile(line, line.args[0]!), api = openApi(line);
      await checkTarget(line, config, !line.has("check"));
      for (const path of config?.skipped ?? []) {
        warnings.push({ path, message: "is a section that only config apply applies" });
      }
      const there = await listTypes(api, collection(line), true), isNew = (name: string) => !there.has(name);
      const differing = new Map(
        [...types].filter(([name, type]) => isNew(name) || !isSame(there.get(name)!, type)),
      );
      const changes = [...differing.keys()];
      const answer = {
        new: changes.filter(isNew),
        changed: changes.filter((name) => !isNew(name)),
        unchanged: [...types.keys()].filter((name) => !differing.has(name)),
      };
      checkRoom(there, changes);
      for (const [name, type] of line.has("check") ? differing : []) {
        warnings.push(...ofType(name, schemaFindings(name, type).warnings));
      }
      line.warn(warnings);
      const inherited = line.text("tenant") !== undefined && answer.new.length > 0
        ? await listTypes(api, "/v1/event-types")
        : new Map();
      const effects = effectsOfPush(there, differing, inherited), { breaking, erased } = effects;
      if (line.has("check")) {
        // With `--json` the result has them.
        for (const risk of line.json ? [] : risksOfPush(effects)) {
          line.notice(`A push needs confirmation: ${risk}`);
        }
      } else {
        await confirmBreaking(line, risksOfPush(effects));
        await putTypes(api, collection(line), differing, (more) => {
          line.warn(more);
          warnings.push(...more);
        }, there);
      }
      const lines = Object.entries(answer).map(([what, names]) => `${what}: ${names.join(", ") || "none"}`);
      line.answer({
        ...answer,
        ...warnings.length > 0 && { warnings },
        ...breaking.length > 0 && { breaking },
        ...erased.length > 0 && { erased },
      }, lines.join("\n"));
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
      body: BODY,
      decimal: { about: "Python: amounts are Decimal, not float" },
      client: { about: "Python: add Pylota and AsyncPylota, which send only these types" },
    },
    examples: [
      "pylota-webhooks types generate --lang ts --from event-types.json > events.ts",
      "pylota-webhooks types generate --lang python --client > events.py",
    ],
    async run(line) {
      const lang = line.need("lang"), from = line.text("from");
      const file = from === undefined ? null : await typesOfFile(line, from);
      const types = file
        ? withDocumentedSchemas(file.types, file.versions ?? [])
        : await typesOfService(line);
      const warnings = [...file?.warnings ?? [], ...unusedOptions(line)];
      line.warn(warnings);
      if (types.size === 0) {
        throw new Refused(
          "no_types",
          "Cannot write types: there is no event type.",
          file ? "Add one to the file." : "Register one with pylota-webhooks types push.",
        );
      }
      const code = lang === "ts"
        ? typescriptModule(types)
        : pythonModule(types, { decimals: line.has("decimal"), client: line.has("client") });
      line.answer(warnings.length > 0 ? { lang, code, warnings } : { lang, code }, code.trimEnd(), {
        isVerbatim: true,
      });
    },
  },
];
