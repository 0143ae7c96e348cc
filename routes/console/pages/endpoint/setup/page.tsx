/**
 * An endpoint's setup page: its signing secret, the receiver's code, and a test with an editable payload. Adding an endpoint
 * and rotating its secret both end here.
 *
 *   /console/endpoints/whk_…/setup?done=added&framework=flask&type=order.paid&event=evt_…
 */
import { withWholeUrl } from "../../../../../actors/accounts/endpoints/chat/sealed_url.ts";
import { live } from "../../../../../actors/accounts/endpoints/endpoints.ts";
import { appliesTo } from "../../../../../actors/accounts/endpoints/settings/applicable.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../../../lib/events/type_names.ts";
import { isUnverified } from "../../../../../lib/store/rows/endpoints.ts";
import { warningsOf } from "../../../../api/endpoints/warnings.ts";
import { EgressAddressHint } from "../../../egress_addresses.tsx";
import type { Refusal } from "../../../forms/refusal.tsx";
import { HelpLink } from "../../../help/links.tsx";
import { fillFor, ReceiverCode } from "../../../help/verify.tsx";
import { listInScope } from "../../../session/chosen_scope.ts";
import { type ConsoleContext, type Html, page, type PageView, redirect, type View } from "../../../table.ts";
import { Card, Head, Note, withQuery } from "../../../ui/kit.ts";
import { mayOperate } from "../acts.tsx";
import { Warnings } from "../form/filter.tsx";
import { Act, baseOf } from "../frame.tsx";
import { isTestRefusal, runTest } from "../send_test.tsx";
import { type SettingsForm, settingsForm } from "../settings/frame.tsx";
import { newSecretOf } from "./new_secret.ts";
import { SecretCard } from "./secret.tsx";
import { STEPS_ID, TestCard, testRefusal, typedPayload } from "./test_card.tsx";

const TITLES = new Map([["added", "Endpoint added"], ["rotated", "Secret rotated"]]);

export async function setupPage(c: ConsoleContext, refusal: Refusal | null = null): Promise<PageView> {
  const f = { ...await settingsForm(c), refusal }, { place } = f, base = baseOf(live(f.row));
  const done = c.query.get("done") ?? "",
    isUnchanged = c.query.get("rotation") === "unchanged";
  const title = isUnchanged ? "Secret unchanged" : TITLES.get(done) ?? "Set up the endpoint";
  const body = (
    <>
      <Head title={title} lead={f.row.url} back={[listInScope(c, place, "endpoints"), "Endpoints"]}>
        <a class="button" href={base}>View endpoint</a>
        <a class="button" href={`${base}/settings`}>Settings</a>
      </Head>
      {done === "added" && !f.isReadOnly && <FirstWarnings f={f} />}
      {(appliesTo("secret", f.kind) || done === "rotated") && (
        <SecretCard f={f} fresh={await newSecretOf(f)} isUnchanged={isUnchanged}>
          <EgressAddressHint addresses={c.services.config.egressAddresses} />
        </SecretCard>
      )}
      <div id={STEPS_ID}>
        {f.kind === "webhook" && !f.row.source && <CodeCard f={f} />}
        {mayOperate(c.visitor, f) &&
          (isUnverified(f.endpoint.row) ? <VerifyCard f={f} /> : <TestCard f={f} />)}
      </div>
    </>
  );
  return page(title, body, { place, nav: "endpoints" });
}

/** Sends the test, or only loads another type's example. */
export async function submitSetup(c: ConsoleContext): Promise<View> {
  await settingsForm(c);
  const type = c.form.get("type");
  try {
    const event = c.form.has("example") ? null : await runTest(c, await typedPayload(c));
    return redirect(
      withQuery(c.url, { type: type && type.length <= MAX_TYPE_NAME_CHARS ? type : null, event }),
    );
  } catch (thrown) {
    if (!isTestRefusal(thrown)) throw thrown;
    return { ...await setupPage(c, testRefusal(thrown)), status: thrown.status };
  }
}

async function FirstWarnings(
  { f: { c: { services, visitor: { key } }, row } }: { f: SettingsForm },
): Promise<Html> {
  const budget = services.budgetOf(key.tenant_id ?? key.id);
  const { warnings = [] } = await warningsOf({ key, budget, services }, await withWholeUrl(services, row));
  return <Warnings warnings={warnings} />;
}

async function CodeCard({ f: { c, place, row } }: { f: SettingsForm }): Promise<Html> {
  const fill = await fillFor(c, place, row);
  return (
    <Card title="Receiver code" hint={<HelpLink topic="signatures" visitor={c.visitor} />}>
      <p class="muted">
        Set the signing secret as <code>{fill.secretName}</code> on your server.
      </p>
      <ReceiverCode url={c.url} fill={fill} into={STEPS_ID} />
    </Card>
  );
}

const VerifyCard = ({ f: { c, row } }: { f: SettingsForm }): Html => (
  <Card title="Verify the endpoint" hint={<HelpLink topic="challenge" visitor={c.visitor} />}>
    <Note tone="info" title="Events wait until you have set up the receiver and verified the endpoint." />
    <div>
      <Act c={c} action={`${baseOf(row)}/verify`} class="button primary" busy="Verifying…">Verify</Act>
    </div>
  </Card>
);
