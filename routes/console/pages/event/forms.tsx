/** Which form of an event its page shows: the one that `?form=` names, or else the one that its first endpoint gets. */
import { formOfRank, inVersion } from "../../../../lib/events/payload_versions.ts";
import { readVersions } from "../../../../lib/store/events/version_list.ts";
import { eventNamed } from "../../../api/events/event_named.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Tabs, withQuery } from "../../ui/kit.ts";
import { noSuchVersion } from "../versions/choice.tsx";
import type { NamedDelivery } from "./deliveries.tsx";

/** The event's `data`. No version's name begins with an underscore. */
const LATEST = { name: "_latest", rank: Infinity };

export interface ShownForm {
  envelope: string;
  /** The deliveries that get this form. */
  matched: NamedDelivery[];
  tabs?: Html;
}

/** Null: the payload was erased meanwhile. @throws ApiError 400, 404 */
export async function chosenForm(c: ConsoleContext, matched: NamedDelivery[]): Promise<ShownForm | null> {
  const { kv } = c.services, { event } = await eventNamed(kv, c.params.event_id!, c.visitor.key);
  if (event.extras === undefined) return null;
  const forms = [...event.extras.forms, LATEST], known = [...forms, ...await readVersions(kv)];
  const formOf = (one: NamedDelivery | undefined): typeof LATEST =>
    formOfRank(event, known.find(({ name }) => name === one?.payload_version)?.rank ?? Infinity) ?? LATEST;
  const asked = c.query.get("form"),
    shown = asked ? forms.find(({ name }) => name === asked) : formOf(matched[0]);
  if (shown === undefined) throw noSuchVersion(forms);
  const tabs = forms.map((form) => ({
    text: form === LATEST ? "Later versions" : `Version ${form.name}`,
    href: withQuery(c.url, { form: form.name }),
    current: form === shown,
  }));
  return {
    envelope: new TextDecoder().decode(inVersion(event, shown.rank).body!),
    matched: matched.filter((one) => formOf(one) === shown),
    tabs: (
      <div class="toolbar">
        <Tabs label="Payload version" as="segments" tabs={tabs} into="forms" />
      </div>
    ),
  };
}
