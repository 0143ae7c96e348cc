/**
 * An example of each route in curl, TypeScript and Python, made from its row. A test gives each body to the row's own
 * schema, runs all three, and compares what they send.
 */
import { clientName, hasClientMethod, snakeCase } from "../../../clients/names.ts";
import type { Schema } from "./schema.ts";

// deno-lint-ignore no-explicit-any
type Json = any;

/** A route as the OpenAPI document has it. */
export interface Operation {
  method: string;
  path: string;
  spec: Json;
}

const ULID = "01K6F5CYZG0000000000000000";

/** What fields of these names hold in examples. */
const VALUES: Readonly<Record<string, unknown>> = {
  name: "Acme",
  slug: "acme",
  url: "https://example.com/webhooks",
  events: ["order.paid"],
  type: "order.paid",
  types: ["order.paid"],
  data: { order_id: "ord_1001", amount: 42.5, currency: "EUR" },
  example: { order_id: "ord_1001", amount: 42.5, currency: "EUR" },
  schema: { type: "object", required: ["order_id"], properties: { order_id: { type: "string" } } },
  address: "ann@acme.example",
  display_name: "Ann",
  provider: "smtp",
  since: "2026-10-01T00:00:00Z",
  until: "2026-10-02T00:00:00Z",
  reason: "requested by the customer",
  tenant: "customer_42",
  tenant_id: "customer_42",
  key: "order-1001",
  user_id: `usr_${ULID}`,
  event_id: `evt_${ULID}`,
  event_ids: [`evt_${ULID}`],
};

const NEW_ENDPOINT = { url: VALUES["url"], events: VALUES["events"] };

/** Bodies that a schema alone does not show well. */
const BODIES: Readonly<Record<string, unknown>> = {
  post_tenants_by_tenant_id_owners_by_key_events_batch: {
    events: [
      { type: "order.paid", data: { order_id: "ord_1001", amount: 42.5 } },
      { type: "order.paid", data: { order_id: "ord_1001", amount: 7 } },
    ],
  },
  post_webhooks: NEW_ENDPOINT,
  post_tenants_by_tenant_id_webhooks: NEW_ENDPOINT,
  put_webhooks_by_webhook_id_transformation: { ready: "slack" },
  post_webhooks_by_webhook_id_transformation_try: {
    code: "export default (event) => ({ body: event.data })",
  },
  post_tenants_by_tenant_id_portal_links: { mode: "manage" },
  post_events: { tenant: "customer_42", type: "order.paid", data: { order_id: "ord_1001", amount: 42.5 } },
  post_events_batch: {
    events: [
      { tenant: "customer_42", type: "order.paid", data: { order_id: "ord_1001", amount: 42.5 } },
      { tenant: "customer_43", type: "order.paid", data: { order_id: "ord_1002", amount: 7 } },
    ],
  },
  post_tenants_by_tenant_id_sources: { name: "stripe", provider: "stripe" },
  patch_sources_by_source_id: { secrets: ["whsec_from_stripe"] },
  post_keys: { name: "Shop", level: "platform", permissions: ["events:send", "tenants:create"] },
  post_tenants_by_tenant_id_domains: { name: "acme.example" },
  post_erasure_requests: {
    tenant_id: "customer_42",
    scope: "identity",
    identity_id: `idn_${ULID}`,
    reason: "requested by the customer",
  },
  post_config_diff: { entries: [{ section: "branding", name: "", settings: { name: "Northwind" } }] },
  post_config_apply: { entries: [{ section: "branding", name: "", settings: { name: "Northwind" } }] },
  post_relay_events: {
    after: null,
    events: [{
      tenant: "customer_42",
      type: "order.paid",
      event_id: "paid-1001",
      data: { order_id: "ord_1001" },
    }],
  },
  post_relay_check: { receipt: "01K6Z8Q4T5V7W9X1Y3A5B7C9D1.01K6Z8R2M4N6P8Q0R2S4T6V8W0", tenants: [] },
  put_outboxes_by_name: {
    waiting: 3,
    oldest_at: "2026-10-01T00:00:00Z",
    refused: { count: 0, events: [] },
    fault: null,
  },
  post_tenants_by_tenant_id_platform_events: {
    type: "billing.plan_changed",
    data: { from_plan: "free", to_plan: "team", reason: "upgrade" },
  },
};

/** The body of a route's example. Undefined: it takes none. */
export function bodyOf({ spec }: Operation): unknown {
  const schema: Schema | undefined = spec.requestBody?.content?.["application/json"]?.schema;
  return schema === undefined ? undefined : BODIES[spec.operationId] ?? valueOf(schema, "");
}

/** What the path of a route's example names: `["customer_42"]`. */
const namedBy = ({ path, spec }: Operation): string[] =>
  [...path.matchAll(/\{([a-z_]+)\}/g)].map(([, name]) => {
    const { schema } = spec.parameters.find((parameter: Json) => parameter.name === name);
    return String(name === "name" ? "order.paid" : valueOf(schema, name!));
  });

function valueOf(schema: Json, name: string): unknown {
  if ("const" in schema) return schema.const;
  if (schema.enum) return schema.enum[0];
  const id = /^\^([a-z]{3})_\[0-7\]/.exec(schema.pattern ?? "");
  const hasValue = name in VALUES && !("properties" in schema) && (id === null || name === "tenant_id");
  if (hasValue) return VALUES[name];
  if (id !== null) return `${id[1]}_${ULID}`;
  const any = schema.anyOf ?? schema.oneOf;
  if (any) return valueOf(any[0], name);
  if ("default" in schema) return schema.default;
  switch (Array.isArray(schema.type) ? schema.type[0] : schema.type) {
    case "object": {
      const fields = Object.entries<Json>(schema.properties ?? {});
      const required = fields.filter(([field]) => schema.required?.includes(field));
      const shown = required.length > 0 ? required : fields.slice(0, 1);
      return Object.fromEntries(shown.map(([field, inner]) => [field, valueOf(inner, field)]));
    }
    case "array":
      return [valueOf(schema.items, name.replace(/s$/, ""))];
    case "integer":
    case "number":
      return schema.minimum ?? 1;
    case "boolean":
      return true;
    default:
      return schema.format === "date-time" ? "2026-10-01T00:00:00Z" : "example";
  }
}

/** The examples as code blocks. A route that the clients lack has only curl. */
export function examplesOf(operation: Operation): string {
  const blocks = [`\`\`\`sh\n${curlOf(operation)}\n\`\`\``];
  if (hasClientMethod(operation)) {
    blocks.push(
      `\`\`\`ts\n${typescriptOf(operation)}\n\`\`\``,
      `\`\`\`python\n${pythonOf(operation)}\n\`\`\``,
    );
  }
  return blocks.join("\n\n");
}

export function curlOf(operation: Operation): string {
  const { method, path, spec } = operation;
  const body = bodyOf(operation), open = spec["x-permission"] === undefined, names = namedBy(operation);
  const target = path.replace(/\{[a-z_]+\}/g, () => encodeURIComponent(names.shift()!));
  const lines = [`curl ${method === "GET" ? "" : `-X ${method} `}"$PYLOTA_URL${target}"`];
  if (!open) lines.push(`-H "Authorization: Bearer $PYLOTA_KEY"`);
  if (body !== undefined) {
    const text = literalOf(body, JSON_WORDS, "  ").replaceAll("'", "'\\''");
    lines.push(`-H 'Content-Type: application/json'`, `-d '${text}'`);
  }
  return lines.join(" \\\n  ");
}

export function typescriptOf(operation: Operation): string {
  const { name, given, isList } = callOf(operation, TYPESCRIPT_WORDS);
  const call = `hooks.${name}(${given})`;
  return isList ? `for await (const one of ${call}) console.log(one);` : `console.log(await ${call});`;
}

export function pythonOf(operation: Operation): string {
  const { name, given, isList } = callOf(operation, PYTHON_WORDS);
  const call = `hooks.${snakeCase(name)}(${given})`;
  if (204 in operation.spec.responses) return call;
  return isList ? `for one in ${call}:\n    print(one)` : `print(${call})`;
}

/** Methods of the clients that are shorter than the route's own. */
const SHORT: Readonly<Record<string, string>> = {
  post_events: "send",
  post_events_batch: "sendBatch",
  post_tenants_by_tenant_id_portal_links: "portal",
};

/** A route's method in the JavaScript client, such as `webhooks.create`. */
export function methodOf(operation: Operation): string {
  const { mail, group, method } = clientName(operation);
  return SHORT[operation.spec.operationId] ?? `${mail ? "mail." : ""}${group}.${method}`;
}

/** The client's method for a route, and what it is given. */
function callOf(operation: Operation, words: Words): { name: string; given: string; isList: boolean } {
  const name = methodOf(operation);
  const given: unknown[] = namedBy(operation), body = bodyOf(operation);
  switch (operation.spec.operationId) {
    case "post_events": {
      const { tenant, type, data } = body as Record<string, unknown>;
      given.push(tenant, type, data);
      break;
    }
    case "post_events_batch":
      given.push((body as { events: unknown }).events);
      break;
    case "post_tenants_by_tenant_id_portal_links":
      break;
    default:
      if (body !== undefined) given.push(body);
  }
  const isList = operation.method === "GET" &&
    operation.spec.parameters.some(({ name }: Json) => name === "cursor") &&
    "data" in operation.spec.responses[200].content["application/json"].schema.properties;
  return { name, given: given.map((value) => literalOf(value, words)).join(", "), isList };
}

/** How a language writes a field's name and the three words of JSON. */
interface Words {
  name(text: string): string;
  word(value: boolean | null): string;
}
const JSON_WORDS: Words = { name: (text) => JSON.stringify(text), word: String };
const TYPESCRIPT_WORDS: Words = {
  name: (text) => /^[a-z_]\w*$/i.test(text) ? text : JSON.stringify(text),
  word: String,
};
const PYTHON_WORDS: Words = {
  name: (text) => JSON.stringify(text),
  word: (value) => value === null ? "None" : value ? "True" : "False",
};

const MAX_LINE = 76;

/** A value in a language: in one line where it fits, else a field a line. */
function literalOf(value: unknown, words: Words, indent = ""): string {
  if (value === null || typeof value === "boolean") return words.word(value);
  if (typeof value !== "object") return JSON.stringify(value);
  const isList = Array.isArray(value), inner = `${indent}  `;
  const parts = (deeper: string): string[] =>
    isList
      ? value.map((item) => literalOf(item, words, deeper))
      : Object.entries(value).map(([name, item]) => `${words.name(name)}: ${literalOf(item, words, deeper)}`);
  const [open, close, space] = isList ? ["[", "]", ""] : ["{", "}", " "];
  const line = parts(indent).join(", ");
  if (line === "") return open + close;
  if (indent.length + line.length <= MAX_LINE && !line.includes("\n")) {
    return open + space + line + space + close;
  }
  return `${open}\n${parts(inner).map((part) => inner + part).join(",\n")}\n${indent}${close}`;
}

/** JSON for people. */
export const jsonText = (value: unknown): string => literalOf(value, JSON_WORDS);
