/** A tenant with two event types, and readers of a page's forms as a browser would send them. */
import assert from "node:assert/strict";
import { Parser } from "htmlparser2";
import type { Api, Json } from "../../api/support.ts";
import { signedIn, Visitor } from "../support.ts";

export async function setUp(api: Api) {
  const key = (await api.key()).secret,
    tenant = await api.tenant(key, "acme"),
    list = `/v1/tenants/${tenant}/webhooks`;
  async function call(method: string, path: string, body?: object): Promise<Json> {
    const response = await api.call(method, path, { key, body });
    assert.ok(response.status < 300, response.text);
    return response.body;
  }
  for (const name of ["order.paid", "order.sent"]) await call("PUT", `/v1/event-types/${name}`, {});
  return {
    call,
    add: `/console/${tenant}/endpoints/new`,
    operator: await signedIn(api, key),
    create: async (body: object) =>
      `/console/endpoints/${(await call("POST", list, { events: ["*"], ...body })).id}`,
    newest: async (): Promise<Json> => ({ ...(await call("GET", list)).data[0], updated_at: null }),
    async portal(mode: string): Promise<Visitor> {
      const visitor = new Visitor(api);
      await visitor.enter((await call("POST", `/v1/tenants/${tenant}/portal-links`, { mode })).url);
      return visitor;
    },
  };
}

/** Opens a form, changes these fields, and sends it whole. */
export const submit = async (visitor: Visitor, path: string, changes: Record<string, string> = {}) =>
  await visitor.post(path, { ...fieldsOf((await visitor.get(path)).text), ...changes });

/** The fields with their values as shown. Unticked boxes are left out, and repeated names are joined by line breaks. */
export function fieldsOf(html: string): Record<string, string> {
  const fields: Record<string, string> = {};
  let select = "", area = "";
  new Parser({
    onopentag(tag, { name = "", value = "", type, ...flags }) {
      if (tag === "select") select = name;
      if (tag === "option" && (!(select in fields) || "selected" in flags)) fields[select] = value;
      if (tag === "textarea") fields[area = name] ??= "";
      if (tag !== "input" || name === "" || /checkbox|radio/.test(type!) && !("checked" in flags)) return;
      fields[name] = type === "checkbox" ? `${fields[name] ?? ""}\n${value}`.trim() : value;
    },
    ontext: (text) => void (area && (fields[area] += text)),
    onclosetag: () => void (area = ""),
  }).end(html);
  return fields;
}

/** The links of the element with this attribute, as pairs of text and path below the endpoint's page. */
function linksIn(html: string, attribute: string): [text: string, path: string][] {
  const [part = ""] = new RegExp(`${attribute}>.*?</(nav|section)>`, "s").exec(html) ?? [];
  return Array.from(
    part.matchAll(/<a href="[^"]*whk_\w+([^"]*)"[^>]*>(?:<[^>]*>)*([^<]*)/g),
    ([, path, text]) => [text!, path!],
  );
}

export const tabsOf = (html: string): [text: string, path: string][] =>
  linksIn(html, 'aria-label="Endpoint settings"');
export const advancedOf = (html: string): [text: string, path: string][] =>
  linksIn(html, 'id="advanced-settings"');

/** The paths from `/settings` on that an endpoint's tabs lead to, with the pages of Advanced in place of its list. */
export async function sectionsOf(visitor: Visitor, base: string): Promise<string[]> {
  const tabs = tabsOf((await visitor.get(`${base}/settings`)).text).filter(([text]) => text !== "Advanced");
  const advanced = advancedOf((await visitor.get(`${base}/settings/advanced`)).text);
  return [...tabs, ...advanced].map(([, path]) => path).filter((path) => path.startsWith("/settings"));
}
