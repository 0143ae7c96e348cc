/** An endpoint's Authentication page: one card, with a form of its own, for each kind of credentials. */
import { live } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { HelpLink } from "../../help/links.tsx";
import { endpointOf } from "../../reach.ts";
import { type ConsoleContext, type PageView, redirect, type View } from "../../table.ts";
import { Note } from "../../ui/kit.ts";
import { mayManage } from "../endpoint/acts.tsx";
import { refusedBy } from "../endpoint/form/refused.ts";
import { baseOf, endpointFrame } from "../endpoint/frame.tsx";
import { authSection } from "./auth_section.tsx";
import { type Refusal, refusalOf, type Section } from "./section.ts";
import { tlsSection } from "./tls_section.tsx";

const SECTIONS: readonly Section[] = [authSection, tlsSection];

const DONE: Record<string, string> = {
  saved: "Saved. The next attempt uses it. Send a test to try it.",
  removed: "Removed. The next attempt goes without it.",
};

export async function authenticationPage(
  c: ConsoleContext,
  failed?: { section: Section; refusal: Refusal },
): Promise<PageView> {
  const found = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  const { row } = found, done = c.query.get("done") ?? "";
  const action = mayManage(c.visitor, found) ? `${baseOf(row)}/authentication` : null;
  const view = endpointFrame(
    c,
    found,
    "/authentication",
    "Authentication",
    <div class="stack">
      {Object.hasOwn(DONE, done) ? <Note tone="ok" title={DONE[done]!} /> : null}
      {SECTIONS.map((section) => (
        <section.Card
          c={c}
          row={row}
          action={action}
          refusal={section === failed?.section ? failed.refusal : null}
        />
      ))}
      <HelpLink topic="authentication" visitor={c.visitor} />
    </div>,
  );
  return failed === undefined ? view : { ...view, status: 400 };
}

/** Saves the form that its hidden field `section` names. With the field `remove` it removes those credentials. */
export async function saveAuthentication(c: ConsoleContext): Promise<View> {
  const { row } = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  live(row);
  const section = SECTIONS.find(({ field }) => field === c.form.get("section")) ?? authSection;
  const remove = c.form.has("remove");
  try {
    await c.api.call("PATCH /v1/webhooks/{webhook_id}", {
      params: { webhook_id: row.id },
      body: { [section.field]: remove ? null : section.read(c.form, row), ...section.more?.(c.form) },
    });
  } catch (thrown) {
    const refusal = refusalOf(refusedBy(thrown).title, thrown);
    return await authenticationPage(c, { section, refusal });
  }
  return redirect(`${baseOf(row)}/authentication?done=${remove ? "removed" : "saved"}`);
}
