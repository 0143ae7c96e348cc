/** The only page of the console and the portal while the store is held. */
import { causeOfHold, fixOfHold, type Hold, HOLD_EFFECT } from "../../../lib/store/live/hold.ts";
import type { Look } from "../look.ts";
import { door, type View } from "../table.ts";
import { Note } from "../ui/kit.ts";

/** @param look of the portal, whose visitors can do nothing about it */
export function heldPage(hold: Hold, look: Look | undefined): View {
  if (look !== undefined) {
    const body = <Note tone="warn" title="This page is not available now.">Try again later.</Note>;
    return door("Not available", body, { status: 503, look });
  }
  return door(
    "The store is held",
    <div class="stack narrow">
      <Note tone="bad" title={`This store may not be the live one, because ${causeOfHold(hold)}.`}>
        {HOLD_EFFECT} Nobody can sign in, because access may have been revoked in the live store.
      </Note>
      <p>{fixOfHold(hold)}</p>
      <p>
        The <a href="/docs/operate/restore">guide to restores</a> has all steps.
      </p>
    </div>,
    { status: 423 },
  );
}
