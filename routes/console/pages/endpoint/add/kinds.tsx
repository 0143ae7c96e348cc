/** The choice of a new endpoint's kind. Its tiles are radio buttons of the one form, so a choice loses nothing that was typed. */
import { DESTINATION_KINDS, type KindName } from "../../../../../lib/destinations/kinds.ts";
import { KindIcon } from "../../../parts/kind_icon.tsx";
import type { Html } from "../../../table.ts";
import { Fold } from "../../../ui/kit.ts";

interface KindsProps {
  kinds: readonly KindName[];
  chosen: KindName;
}

const titleOf = (kind: KindName): string => DESTINATION_KINDS[kind].title;

/** With webhooks alone it is hidden, but stays in the form: the style sheet shows the fields of the checked kind. */
export const KindTiles = ({ kinds, chosen }: KindsProps): Html => (
  <fieldset id="kind" hidden={kinds.join() === "webhook"}>
    <legend class={kinds.includes("webhook") ? "sr" : "label"}>Send to</legend>
    <div class="kinds">
      {kinds.map((kind) => (
        <label class="choice">
          <input type="radio" name="kind" value={kind} checked={kind === chosen} />
          <KindIcon kind={kind} />
          {titleOf(kind)}
        </label>
      ))}
    </div>
  </fieldset>
);

/** The tiles behind one click. The summary names the other kinds, or the chosen one. */
export function OtherDestinations({ kinds, chosen }: KindsProps): Html {
  const others = kinds.filter((kind) => kind !== "webhook"),
    tiles = <KindTiles kinds={kinds} chosen={chosen} />;
  if (others.length === 0) return tiles;
  const summary = (
    <>
      <span class="link">Other destinations</span>
      <small class="grow clip">
        <span class="when" data-kind="webhook">{others.map(titleOf).join(" · ")}</span>
        {others.map((kind) => <span class="when" data-kind={kind}>Chosen: {titleOf(kind)}</span>)}
      </small>
    </>
  );
  return <Fold class="destinations" summary={summary} open={chosen !== "webhook"}>{tiles}</Fold>;
}
