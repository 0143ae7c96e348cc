/** Warns that an endpoint's filter or transformation may not fit another payload version. */
import { filterWarnings } from "../../../../actors/accounts/subscriptions/filter_warnings.ts";
import { PIECE_MS } from "../../../../lib/limits.ts";
import type { PayloadVersion } from "../../../../lib/store/rows/payload_versions.ts";
import type { TransformationShown } from "../../../api/transformations.ts";
import { offers } from "../../offers.ts";
import type { Html } from "../../table.ts";
import { Note } from "../../ui/kit.ts";
import { mayManage } from "../endpoint/acts.tsx";
import { baseOf, type EndpointProps } from "../endpoint/frame.tsx";
import { budgetOf } from "../event_type/json_field.tsx";
import type { TypeChange } from "./changes.ts";

const wordsOf = (text: string): string[] => text.match(/[\p{L}\p{N}_$]+/gu) ?? [];

/** The removed and changed fields whose names occur in a text. Code can also reach a field without naming it. */
function fieldsNamed(text: string, types: readonly TypeChange[]): string[] {
  const words = new Set(wordsOf(text));
  const named = types.flatMap(({ fields }) => fields)
    .filter(({ before }) =>
      text !== "" && before?.isField && wordsOf(before.name).every((word) => words.has(word))
    );
  return [...new Set(named.map(({ path }) => path))];
}

export async function versionWarnings(
  { c, endpoint }: EndpointProps,
  to: PayloadVersion,
  types: readonly TypeChange[],
): Promise<Html> {
  const { row } = endpoint, budget = budgetOf(c), notes: Html[] = [];
  /** @param text empty if the visitor may not read it */
  async function add(
    noun: string,
    section: string,
    text: string,
    advice: string,
    found: string[] = [],
  ): Promise<void> {
    const fields = await budget.run(PIECE_MS, () => fieldsNamed(text, types)),
      isAffected = fields.length + found.length > 0;
    const title = isAffected
      ? `The ${noun} may not work in ${to.name}.`
      : `Check that the ${noun} fits ${to.name}.`;
    notes.push(
      <Note tone={isAffected ? "warn" : "info"} title={title}>
        {fields.length > 0 && (
          <p class="break">
            It names fields that change: <code>{fields.join(", ")}</code>.
          </p>
        )}
        {found.map((line) => <p class="break">In {to.name}, {line}.</p>)}
        <p>{advice} {text && <a href={`${baseOf(row)}/settings/${section}`}>View the {noun}</a>}</p>
      </Note>,
    );
  }
  if (row.filter) {
    const filter = offers(c, "filters") ? row.filter : "";
    const review = async (payload_pins: typeof row.payload_pins): Promise<string[]> =>
      (await filterWarnings(c.services, { ...row, filter, payload_pins }, c.visitor.key, budget))
        .map(({ path, message }) => `${path.replace(/^filter\./, "")} ${message}`);
    const known = await review(row.payload_pins), found = await review([{ ...to, from: 0 }]);
    const advice =
      "Make it match both versions first, with $or. Events that it does not match are not sent, but tests are.";
    await add("filter", "events", filter, advice, found.filter((line) => !known.includes(line)));
  }
  if (row.transformation?.removed_at === null) {
    const shown = offers(c, "transformations") && mayManage(c.visitor, endpoint)
      ? await c.api.call<TransformationShown>("GET /v1/webhooks/{webhook_id}/transformation", {
        params: c.params,
      })
      : null;
    await add(
      "transformation",
      "transformation",
      shown?.versions[0]?.code ?? "",
      `A test in ${to.name} runs it on that version's example.`,
    );
  }
  return notes;
}
