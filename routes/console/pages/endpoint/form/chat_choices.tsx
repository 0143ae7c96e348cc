/** The ways on after a chat's URL was refused for a plain endpoint: the chat's own kind, or a confirmation. */
import { CHAT_SERVICES, serviceOfUrl } from "../../../../../lib/destinations/chat/services.ts";
import { typed } from "../../../forms/fields.tsx";
import { offersKind } from "../../../offers.ts";
import type { Html } from "../../../table.ts";
import { Checkbox } from "./input.tsx";
import type { Body, EndpointForm } from "./part.ts";

const OWN_WORKFLOW = "own_workflow";

export function ChatChoices({ f }: { f: EndpointForm }): Html {
  const { c, place, kind, refusal } = f, service = serviceOfUrl(typed(c.form, "url"));
  if (kind !== "webhook" || service === null) return null;
  if (!refusal?.errors.has("url") && !c.form.has(OWN_WORKFLOW)) return null;
  const { title, sharesUrlsWithWorkflows } = CHAT_SERVICES[service];
  return (
    <div class="field">
      {offersKind(c, service) && (
        <a class="link" href={`/console/${place.path}/endpoints/new?kind=${service}`}>
          Add a {title} endpoint instead
        </a>
      )}
      {sharesUrlsWithWorkflows && (
        <Checkbox
          f={f}
          name={OWN_WORKFLOW}
          label={`This is not a ${title} workflow, and it reads the events itself`}
        />
      )}
    </div>
  );
}

/** The confirmation names the form of the body that the endpoint has anyway. */
export function confirmedBody({ c, place, kind, row }: EndpointForm): Body {
  if (kind !== "webhook" || !c.form.has(OWN_WORKFLOW)) return {};
  return { body: (row ?? place.tenant?.policy.endpoint_defaults)?.body ?? "envelope" };
}
