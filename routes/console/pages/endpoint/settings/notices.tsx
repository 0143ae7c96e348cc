/** Warnings about settings that are saved but will not work as expected. Every page of the endpoint shows them. */
import { tlsWarnings } from "../../../../../actors/accounts/endpoints/credentials/tls_warnings.ts";
import { CHAT_SERVICES } from "../../../../../lib/destinations/chat/services.ts";
import { headersNotSent } from "../../../../../lib/http/endpoint_headers.ts";
import type { Endpoint, Place } from "../../../reach.ts";
import type { ConsoleContext, Html } from "../../../table.ts";
import { Note } from "../../../ui/kit.ts";
import { mayManage } from "../acts.tsx";
import { mayCreate } from "../list.tsx";

export function SettingNotices(
  { c, endpoint }: { c: ConsoleContext; endpoint: Endpoint & { place: Place } },
): Html {
  const { row, place, urlProblem } = endpoint, notSent = headersNotSent(row);
  if (row.deleted_at !== null) return null;
  const link = (section: string, text: string): Html =>
    mayManage(c.visitor, endpoint) && <a href={`/console/endpoints/${row.id}/settings/${section}`}>{text}</a>;
  return (
    <>
      {urlProblem && (
        <Note tone="warn" title={`The URL ${urlProblem.message}.`}>
          {urlProblem.needsIntegration && mayCreate(place, c.visitor) && (
            <a href={`/console/${place.path}/endpoints/new?kind=${urlProblem.service}`}>
              Add a {CHAT_SERVICES[urlProblem.service].title} endpoint instead
            </a>
          )}
        </Note>
      )}
      {notSent.length > 0 && (
        <Note tone="warn" title={`Not sent with deliveries: ${notSent.join(", ")}`}>
          A receiver could mistake such a header for one that its proxy sets.{" "}
          {link("request", "Change the headers")}
        </Note>
      )}
      {tlsWarnings(row, c.now, c.services.guard.whyNoTls).map(({ about, message, isAcute }) => (
        <Note tone={isAcute ? "bad" : "warn"} title={`${about} ${message}.`}>
          {link("certificates", "Change the certificates")}
        </Note>
      ))}
    </>
  );
}
