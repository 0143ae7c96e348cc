/** Reads a page's forms as a browser would send them. */
import { Parser } from "htmlparser2";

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

/** The paths in the list of an endpoint's settings, from `/settings` on. */
export const sectionsOf = (html: string): string[] =>
  /aria-label="Endpoint settings">.*?<\/nav>/s.exec(html)![0].match(/\/settings[^"]*/g)!;
