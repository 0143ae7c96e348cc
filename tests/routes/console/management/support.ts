/** Submits a page's form as a browser does: with the values that the page shows, and CRLF line breaks. */
import assert from "node:assert/strict";
import { Parser } from "htmlparser2";
import type { Got, Visitor } from "../support.ts";

/** The action and the fields of the page's last form. Of several checked boxes of one name, the last counts. */
export function formOf({ text }: Got): { action: string; fields: Record<string, string> } {
  let action = "", fields: Record<string, string> = {}, select = "", textarea = "";
  new Parser({
    onopentag(tag, { name = "", value = "", type, ...rest }) {
      if (tag === "form") [action, fields] = [rest.action ?? "", {}];
      if ("disabled" in rest) name = "";
      if (tag === "select") select = name;
      if (tag === "option" && select && (!(select in fields) || "selected" in rest)) fields[select] = value;
      if (tag === "textarea") fields[textarea = name] = "";
      const isOff = (type === "radio" || type === "checkbox") && !("checked" in rest);
      if (tag === "input" && name && !isOff) fields[name] = value;
    },
    ontext(text) {
      if (textarea) fields[textarea] += text;
    },
    onclosetag(tag) {
      if (tag !== "textarea") return;
      fields[textarea] = fields[textarea]!.replace(/^\n/, "");
      textarea = "";
    },
  }, { xmlMode: true }).end(text);
  return { action, fields };
}

export function submit(visitor: Visitor, page: Got, changes: Record<string, string> = {}): Promise<Got> {
  const { action, fields } = formOf(page);
  const sent = Object.entries({ ...fields, ...changes }).map((
    [name, text],
  ) => [name, text.replace(/\r?\n/g, "\r\n")]);
  return visitor.post(action, Object.fromEntries(sent));
}

export async function fill(
  visitor: Visitor,
  path: string,
  changes: Record<string, string> = {},
): Promise<Got> {
  const page = await visitor.get(path);
  assert.equal(page.status, 200, path);
  return await submit(visitor, page, changes);
}

/** The error at a field. */
export const errorAt = ({ text }: Got, id: string): string =>
  new RegExp(`id="${id}-error">([^<]*)`).exec(text)?.[1] ?? "";
