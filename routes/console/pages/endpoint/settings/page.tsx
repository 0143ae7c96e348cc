/** Shows and saves one section of an endpoint's settings. A visitor who may only read sees its values. */
import { notOffered } from "../../../../../actors/accounts/endpoints/portal_rules/options.ts";
import { live } from "../../../../../actors/accounts/endpoints/endpoints.ts";
import { settingWarnings } from "../../../../../actors/accounts/endpoints/settings/warnings.ts";
import { scopeDenied } from "../../../../server/scope.ts";
import { escapeBidi } from "../../../format.ts";
import { RefusalNote } from "../../../forms/refusal.tsx";
import { HelpLink } from "../../../help/links.tsx";
import type { TopicName } from "../../../help/topics.ts";
import { type ConsoleContext, type Html, type PageView, redirect, type View } from "../../../table.ts";
import { Card, Facts, Fold, Form, Note, Time } from "../../../ui/kit.ts";
import { typesFor } from "../../types.ts";
import { matchWarnings, Warnings, withFilterTried } from "../form/filter.tsx";
import { isInUse, labelsOf, partsFor, readParts, refused, refusedStatus } from "../form/part.ts";
import { baseOf } from "../frame.tsx";
import { type SettingsForm, settingsForm, settingsFrame } from "./frame.tsx";
import { SecretCard } from "../setup/secret.tsx";
import { hasSection, partsOf, SECTIONS } from "./sections.ts";
import { storageWarnings } from "../../../../api/endpoints/warnings.ts";
import { readFormerUrl } from "../../../../../actors/incidents/changes/former_url.ts";

export async function showSection(c: ConsoleContext, name: string): Promise<View> {
  const f = await settingsForm(c);
  if (name === "general" && !f.isReadOnly) {
    f.formerUrl = await readFormerUrl(c.services.kv, f.row, Number(c.query.get("undo")));
  }
  return hasSection(f, name) ? await sectionPage(f, name) : redirect(`${baseOf(f.row)}/settings`);
}

export async function saveSection(c: ConsoleContext, name: string): Promise<View> {
  const f = await settingsForm(c), parts = partsOf(f, name);
  live(f.row);
  if (c.visitor.portal && parts.length === 0) throw notOffered(SECTIONS[name]!.title);
  if (f.isReadOnly || parts.length === 0) throw scopeDenied("it cannot change these settings");
  try {
    if (c.form.has("try")) return await sectionPage(await withFilterTried(f), name);
    await c.api.call("PATCH /v1/webhooks/{webhook_id}", {
      params: { webhook_id: f.row.id },
      body: readParts(f, parts),
    });
  } catch (thrown) {
    return { ...await sectionPage(refused(f, parts, thrown), name), status: refusedStatus(thrown) };
  }
  return redirect(`${c.url.pathname}?done=saved`);
}

async function sectionPage(f: SettingsForm, name: string): Promise<PageView> {
  const { c, row } = f, section = SECTIONS[name]!;
  const usual = partsFor(f, section.parts),
    rare = partsFor(f, section.rare?.parts),
    labels = labelsOf([...usual, ...rare]);
  if (name === "events") f.types = await typesFor(c, f.place);
  const warnings = name === "events" && c.form.size === 0 && !f.isReadOnly
    ? await matchWarnings(c, f.endpoint.row)
    : [...await settingWarnings(c.services.sealer, row), ...await storageWarnings(c.services, row)].filter((
      { path },
    ) => [...usual, ...rare].some(({ setting }) => setting === path.split(".")[0]));
  const help = (topic?: TopicName): Html => topic && <HelpLink topic={topic} visitor={c.visitor} />;
  const card = (
    <Card
      title={section.title}
      hint={help(section.help)}
      footer={!f.isReadOnly && (
        <button type="submit" class="button primary push" data-busy="Saving…">Save</button>
      )}
    >
      <div class="columns fields">{usual.map((part) => part.render(f))}</div>
      {rare.length > 0 && (
        <Fold class="card advanced" summary={<b>{section.rare!.title}</b>} open={isInUse(f, rare)}>
          <div class="card-body columns fields">
            {rare.map((part) =>
              part.render(f)
            )}
            {help(section.rare!.help)}
          </div>
        </Fold>
      )}
    </Card>
  );
  const form = f.isReadOnly ? card : (
    <Form c={c} action={c.url.pathname} label={`${section.title} settings`}>
      {/* Enter presses the first button of a form, which must be the one that saves. */}
      <input type="submit" hidden />
      <RefusalNote refusal={f.refusal} labels={labels} />
      <Warnings warnings={warnings} isInForm />
      {card}
    </Form>
  );
  const body = (
    <>
      {c.query.get("done") === "saved" && (
        <Note tone="ok" title="Saved.">
          {f.endpoint.health?.last_failure_at && <a href={baseOf(row)}>See whether events arrive</a>}
        </Note>
      )}
      {f.formerUrl && <Note tone="info" title="The previous URL is filled in. Save to restore it." />}
      {name === "signing" && (
        <SecretCard f={f}>
          <a class="link" href={`${baseOf(row)}/setup`}>Setup: secret, code and test</a>
        </SecretCard>
      )}
      {usual.length + rare.length > 0 && form}
      {name === "general" && <Details f={f} />}
    </>
  );
  return settingsFrame(c, f.endpoint, name, body);
}

function Details({ f: { c, row, place, endpoint: { health }, isReadOnly } }: { f: SettingsForm }): Html {
  const time = (at: number | null | undefined): Html => at ? <Time at={at} now={c.now} /> : "Never";
  const code = (text: string | undefined): Html => text && <code>{escapeBidi(text)}</code>;
  const remove = <a class="button small" href={`${baseOf(row)}/delete`} data-dialog>Delete endpoint…</a>;
  return (
    <Card title="Details" hint={!isReadOnly && remove}>
      <Facts
        of={{
          ...c.visitor.portal
            ? { Reference: code(row.external_id) }
            : { ID: code(row.id), "ID in Svix": code(row.svix_id), "Belongs to": place.name },
          Added: time(row.created_at),
          Verified: row.verification && time(row.verification.verified_at),
          "Last success": time(health?.last_success_at),
          "Last failure": time(health?.last_failure_at),
        }}
      />
    </Card>
  );
}
