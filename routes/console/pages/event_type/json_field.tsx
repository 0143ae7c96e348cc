/**
 * A form field for a JSON text of up to megabytes. The text goes to the API as written, so numbers keep their digits.
 * It is read and escaped in pieces (L1).
 */
import { hash } from "node:crypto";
import { raw } from "hono/html";
import { MAX_SCHEMA_BYTES } from "../../../../actors/event_types/documented.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { JsonText, malformed } from "../../../../lib/json/json.ts";
import { readLargeJson } from "../../../../lib/json/large.ts";
import { indentJson } from "../../../../lib/json/layout.ts";
import { PIECE_MS } from "../../../../lib/limits.ts";
import { type Budget, untimed } from "../../../../lib/runtime/budget.ts";
import { fieldErrorsOf } from "../../field_errors.ts";
import type { FieldProps } from "../../forms/fields.tsx";
import type { ConsoleContext, Html } from "../../table.ts";
import { described, Field } from "../../ui/kit.ts";

/** A text that would be longer with indentation is shown compact. */
const MAX_INDENTED_CHARS = 320_000;
/** Four times the largest schema leaves room for its indentation. A longer text is neither read nor shown whole. */
const MAX_TYPED_CHARS = 4 * MAX_SCHEMA_BYTES;
const PIECE_CHARS = 131_072;

export const budgetOf = ({ services, visitor: { key } }: ConsoleContext): Budget =>
  untimed(services.budgetOf(key.tenant_id ?? key.id));

async function mapPieces(c: ConsoleContext, text: string, map: (piece: string) => string): Promise<string> {
  const { run } = budgetOf(c);
  let out = "";
  for (let at = 0; at < text.length; at += PIECE_CHARS) {
    out += await run(PIECE_MS, () => map(text.slice(at, at + PIECE_CHARS)));
  }
  return out;
}

/** Ignores carriage returns, which a browser adds to each line. */
const digestOf = async (c: ConsoleContext, text: string): Promise<string> =>
  hash("sha256", await mapPieces(c, text.trim(), (piece) => piece.replaceAll("\r", "")), "base64url");

/** Whether the field differs from what the form first showed. The form carries a digest instead of a second copy. */
export const isJsonEdited = async (c: ConsoleContext, id: string): Promise<boolean> =>
  c.form.has(id) && await digestOf(c, c.form.get(id)!) !== c.form.get(`shown_${id}`);

/**
 * The field's JSON without its indentation, which would count against the size of the request.
 * @param empty the JSON text that an empty field stands for
 * @throws ApiError 400 at `id`, with the line and column in the field
 */
export async function jsonOf(c: ConsoleContext, id: string, empty: string): Promise<JsonText> {
  const typed = c.form.get(id) ?? "";
  if (typed.length > MAX_TYPED_CHARS) throw malformed(`is over ${MAX_TYPED_CHARS} characters long`, id);
  try {
    const { text, value } = await readLargeJson(typed.trim() === "" ? empty : typed, budgetOf(c).run);
    // No string of a valid text holds a line break, so these runs are all between tokens.
    return new JsonText(await mapPieces(c, text, (piece) => piece.replace(/[\r\n][ \t\r\n]*/g, "")), value);
  } catch (thrown) {
    const problem = thrown instanceof ApiError ? fieldErrorsOf(thrown)[0] : undefined;
    throw problem === undefined ? thrown : malformed(problem.message, id);
  }
}

/** @param stored compact JSON, or "" */
export async function jsonField(
  c: ConsoleContext,
  { form, refusal, id, label, hint }: FieldProps,
  stored: string,
): Promise<Html> {
  const error = refusal?.errors.get(id);
  const text = form.get(id)?.slice(0, MAX_TYPED_CHARS) ??
    await budgetOf(c).run(PIECE_MS, () => indentJson(stored, MAX_INDENTED_CHARS) ?? stored);
  // Only its own end tag ends a textarea. That tag may begin near the end of a piece.
  const escaped = await mapPieces(
    c,
    text,
    (piece) => piece.replaceAll("&", "&amp;").replace(/<(?=\/textarea|.{0,8}$)/gis, "&lt;"),
  );
  // HTML drops a line break at the start of a textarea. Without this one, the text would lose an empty first line.
  const content = raw(`\n${escaped}`);
  return (
    <Field id={id} label={label} hint={hint} error={error}>
      <input type="hidden" name={`shown_${id}`} value={form.get(`shown_${id}`) ?? await digestOf(c, text)} />
      <textarea id={id} name={id} rows={10} spellcheck={false} {...described(id, error)} class="input mono">
        {content}
      </textarea>
      <input
        type="file"
        accept=".json,application/json"
        aria-label={`Load the ${id} from a file`}
        data-file-for={id}
        data-as-text="JSON"
        class="with-script"
      />
    </Field>
  );
}
