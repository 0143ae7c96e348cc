/** Chat services on other pages: the links that add one, and the notice about a URL that will not work. */
import { CHAT_SERVICES, type Integration, INTEGRATIONS } from "../../../../lib/destinations/chat/services.ts";
import type { UrlProblem } from "../../../../lib/destinations/chat/url_problem.ts";
import type { Place } from "../../reach.ts";
import type { Html } from "../../table.ts";

export const addChatPath = (place: Place, service: Integration): string =>
  `/console/${place.path}/endpoints/new/${service}`;

export const addChatTitle = (service: Integration): string => `Add ${CHAT_SERVICES[service].title}`;

export function AddChatLinks({ place, small = false }: { place: Place; small?: boolean }): Html {
  return (
    <>
      {INTEGRATIONS.map((service) => (
        <a class={small ? "button small-button" : "button"} href={addChatPath(place, service)}>
          {addChatTitle(service)}
        </a>
      ))}
    </>
  );
}

/** @param place where the visitor may create an endpoint. Null: nowhere. */
export function UrlNotice(
  { problem, place }: { problem: UrlProblem | null | undefined; place: Place | null },
): Html {
  if (!problem) return null;
  const { service, message, needsIntegration } = problem;
  return (
    <div class="note warn above">
      <p>
        The URL {message}. {needsIntegration && place !== null
          ? (
            <>
              Use <a href={addChatPath(place, service)}>{addChatTitle(service)}</a> instead of this endpoint.
            </>
          )
          : null}
      </p>
    </div>
  );
}
