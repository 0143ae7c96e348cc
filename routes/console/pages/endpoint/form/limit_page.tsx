/** The page in place of a form that adds an endpoint, when the scope has no room for one. */
import type { Place } from "../../../reach.ts";
import { type ConsoleContext, page, type PageView } from "../../../table.ts";
import { Head } from "../../../ui/kit.ts";
import { crumbsOf } from "../frame.tsx";
import { limitNote } from "../add/limit.tsx";

/** Null while there is room. */
export async function limitPage(c: ConsoleContext, place: Place): Promise<PageView | null> {
  const note = await limitNote(c, place);
  return note === null ? null : page(
    "New endpoint",
    <>
      <Head title="New endpoint" crumbs={crumbsOf(place)} />
      <div class="stack">
        {note}
        <div>
          <a class="button" href={`/console/${place.path}/endpoints`}>Show the endpoints</a>
        </div>
      </div>
    </>,
    { place, nav: "endpoints" },
  );
}
