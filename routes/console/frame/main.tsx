/** What the console's frame and the portal's share: their input, and the main region. */
import { zoneName } from "../format.ts";
import type { Look } from "../look.ts";
import type { Place } from "../reach.ts";
import type { Html, Visitor } from "../table.ts";
import { Note } from "../ui/kit.ts";
import type { NavName } from "./nav.ts";

export interface FrameProps {
  title: string;
  body: Html;
  visitor: Visitor;
  /** The application's, in its portal. */
  look: Look | null;
  /** The scope of the navigation. */
  place: Place;
  /** The place of the page, which may be a tenant within that scope. */
  pagePlace: Place | undefined;
  nav: NavName | null;
  csrf: string;
  environment: string;
  /** False: the service runs with `--no-deliveries`. */
  isDelivering: boolean;
  version: string;
  /** The number of incidents in this place. Null: not counted yet. */
  needs: number | null;
  /** What was searched for. */
  words: string;
  /** It is the response to a GET, so the script may load it again. */
  reloadable: boolean;
}

export const Main = (p: FrameProps): Html => (
  <main id="main" class="stack" tabindex={-1}>
    {p.isDelivering ? null : (
      <Note tone="warn" title="Deliveries are off.">
        This service sends no webhooks or e-mail. Events wait until it is started with deliveries on.
      </Note>
    )}
    {p.body}
    <small class="zone-note" data-reloadable={p.reloadable ? "" : undefined}>
      Times are in {zoneName()}.
    </small>
  </main>
);
