/** The line of an incident that names the change before it, with a link to that setting. */
import { showChange } from "../../../../actors/incidents/changes/show.ts";
import { changeText } from "../../../../actors/incidents/changes/change_text.ts";
import type { ChangeKind } from "../../../../lib/store/rows/request_changes.ts";
import { escapeBidi, zonedMoment } from "../../format.ts";
import { offers } from "../../offers.ts";
import type { Html } from "../../table.ts";
import { mayManage } from "./acts.tsx";
import { baseOf } from "./frame.tsx";
import type { StateProps } from "./incident.tsx";
import { formOf } from "./settings/frame.tsx";
import { hasSection, sectionPath } from "./settings/sections.ts";

const SECTION_BY_KIND: Readonly<Record<Exclude<ChangeKind, "schema" | "code" | "payload_version">, string>> =
  {
    destination: "general",
    url: "general",
    auth: "authentication",
    tls: "certificates",
    headers: "request",
    format: "request",
    secret: "signing",
    overlap: "signing",
    signatures: "signing",
    timeout: "delivery",
    success_statuses: "delivery",
  };

export function ChangeLine(p: StateProps): Html {
  const { c, state: { change, formerUrl, status } } = p, shown = showChange(c.visitor.key, change);
  if (change === null || shown === null) return null;
  const time = (ms: number): string => zonedMoment(ms, c.now);
  return (
    <div class="incident-change" id="incident-change">
      <p class="grow">
        {status === "degraded" ? "Degraded" : status === "failing" ? "Failing" : "Failures"} since{" "}
        {time(change.since)}. <b>{escapeBidi(changeText(shown, time))}</b>
        {formerUrl && (
          <>
            {" "}It was <code>{escapeBidi(formerUrl)}</code>
          </>
        )}
        {change.kind === "code" && !p.endpoint.codeFails &&
          " New code corrects only new events, because retries and resends repeat the body that was sent first."}
      </p>
      {mayManage(c.visitor, p.endpoint) && settingLink(p, change.kind)}
    </div>
  );
}

/** Undo opens the form with the former URL, so that saving it passes the same checks as any other URL. */
function settingLink({ c, endpoint, state }: StateProps, kind: ChangeKind): Html {
  const link = (text: string, path: string): Html => (
    <a class="button small" href={baseOf(endpoint.row) + path}>{text}</a>
  );
  if (state.formerUrl) return link("Undo…", `/settings?undo=${state.change!.own!.number}`);
  if (kind === "code") {
    return offers(c, "transformations") ? link("View versions", "/settings/transformation") : null;
  }
  if (kind === "payload_version") return link("View payload version", "/settings/version");
  if (kind === "schema" || !hasSection(formOf(c, endpoint), SECTION_BY_KIND[kind])) return null;
  return link("View setting", sectionPath(SECTION_BY_KIND[kind]));
}
