/** Writes the routes of the JavaScript client: `routes.js`, and `routes.d.ts` with the types of bodies and answers. */
import { ID_FIELDS, LIST_PARAMETERS } from "../../clients/js/internal/arguments.js";
import { comment, typescriptOf } from "../../lib/json_schema/types/typescript.ts";
import { type ClientCall, grouped, isFlag, type Parameter } from "./calls.ts";

const MADE = "Every route of the API, by what it is about. Made by `deno task clients` from the route table.";

export function javascriptRoutes(calls: readonly ClientCall[]): string {
  const groups = (mail: boolean) =>
    grouped(calls, mail).map(([group, calls]) => `${group}: {\n${calls.map(methodOf).join("")}},\n`).join("");
  return `// @ts-self-types="./routes.d.ts"
/** ${MADE} */
export const routesOf = ({ call, list }) => ({
${groups(false)}mail: {
${groups(true)}},
});
`;
}

function methodOf({ method, verb, path, query, body, item }: ClientCall): string {
  const parts = path.map((part) => typeof part === "string" ? JSON.stringify(part) : argument(part.param));
  const given = pathArguments(path), target = `[${parts.join(", ")}]`;
  if (item !== null) return `${method}: (${[...given, "query"].join(", ")}) => list(${target}, query),\n`;
  const named = [...body === null ? [] : ["body"], ...query.length === 0 ? [] : ["query"]];
  const options = verb === "POST" ? ["options"] : [];
  const sent = named.length === 0
    ? options
    : [`{ ${[...named, ...options.map((name) => `...${name}`)].join(", ")} }`];
  const taken = [...given, ...named, ...options];
  return `${method}: (${taken.join(", ")}) => call(${[JSON.stringify(verb), target, ...sent].join(", ")}),\n`;
}

const pathArguments = (path: ClientCall["path"]): string[] =>
  path.flatMap((part) => typeof part === "string" ? [] : [argument(part.param)]);

/** `webhook_id` → `webhookId`. A tenant goes by the caller's own id, too. */
const argument = (param: string): string =>
  param === "tenant_id" ? "tenant" : param.replace(/_([a-z])/g, (_, letter) => letter.toUpperCase());

export function javascriptTypes(calls: readonly ClientCall[]): string {
  const types = new Types();
  // These give a type its name, whatever route has it first.
  for (const method of ["get", "create"]) {
    for (const call of calls.filter((call) => call.method === method)) {
      types.answerOf(call);
      if (call.body !== null) types.bodyOf(call);
    }
  }
  const groups = (mail: boolean) =>
    grouped(calls, mail).map(([group, calls]) =>
      `readonly ${group}: {\n${calls.map((call) => signature(call, types)).join("")}};\n`
    ).join("");
  const routes = `export interface Routes {
${groups(false)}/** The part for mail platforms. */
readonly mail: {
${groups(true)}};
}
`;
  return `/** ${MADE} */
import type { CallOptions, Id, Pages } from "./service.js";

${routes}
${types.text()}`;
}

function signature(call: ClientCall, types: Types): string {
  const given = pathArguments(call.path).map((name) => `${name}: Id`);
  if (call.body !== null) given.push(`body${call.body.required ? "" : "?"}: ${types.bodyOf(call)}`);
  if (call.query.length > 0) given.push(`query?: ${queryOf(call)}`);
  if (call.verb === "POST") given.push("options?: CallOptions");
  const answer = types.answerOf(call);
  const returned = call.item === null ? `Promise<${answer}>` : `Pages<${answer}>`;
  return `${comment(call.summary)}${call.method}(${given.join(", ")}): ${returned};\n`;
}

const queryOf = ({ query }: ClientCall): string => `{\n${query.map(parameterOf).join("")}}`;

function parameterOf(parameter: Parameter): string {
  const { name, schema } = parameter, { description, format } = schema as Record<string, string | undefined>;
  const types = [ID_FIELDS.includes(name) ? "Id" : typescriptOf(schema)];
  if (isFlag(parameter)) types.push("boolean");
  if (format === "date-time") types.push("Date");
  if (LIST_PARAMETERS.includes(name)) types.push("readonly Id[]");
  return `${description ? comment(description) : ""}${name}?: ${types.join(" | ")};\n`;
}

/** Names for types. Within a group the same type has one name. */
class Types {
  /** By group and type. */
  readonly #names = new Map<string, string>();
  readonly #types = new Map<string, string>();

  /** Of the answer, or of one item of a list. */
  answerOf({ group, method, answer, item }: ClientCall): string {
    if (answer === null) return "void";
    const name = singular(group);
    return this.#name(
      group,
      typescriptOf(item ?? answer),
      name,
      `${name}${capital(method)}${item === null ? "Answer" : "Item"}`,
    );
  }

  bodyOf({ group, method, body }: ClientCall): string {
    return this.#name(group, typescriptOf(body!.schema), `${singular(group)}${capital(method)}`);
  }

  #name(group: string, type: string, ...names: string[]): string {
    if (!type.includes("{")) return type;
    const known = this.#names.get(`${group} ${type}`);
    if (known !== undefined) return known;
    const name = names.find((name) => !this.#types.has(name));
    if (name === undefined) throw new Error(`Two types are called ${names.at(-1)}`);
    this.#names.set(`${group} ${type}`, name);
    this.#types.set(name, type);
    return name;
  }

  text(): string {
    return [...this.#types].map(([name, type]) => `export type ${name} = ${type};\n`).join("\n");
  }
}

const capital = (text: string): string => text[0]!.toUpperCase() + text.slice(1);

/** `deliveries` → `Delivery` */
const singular = (group: string): string =>
  capital(group).replace(/ies$/, "y").replace(/(ss|x)es$/, "$1").replace(/([^s])s$/, "$1");
