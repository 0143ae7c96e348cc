/** An endpoint's own code: write it, try it on real events, save it. A link with `ready` or `version` fills the editor, and saves nothing. */
import { demandOffered } from "../../../../../../actors/accounts/endpoints/portal_rules/enforce.ts";
import { holds } from "../../../../../../actors/accounts/model/reach.ts";
import { MAX_CODE_CHARS } from "../../../../../../lib/runtime/sandbox/limits.ts";
import { HelpLink } from "../../../../help/links.tsx";
import { templateFault } from "../../../../../../actors/accounts/endpoints/chat/check_fit.ts";
import { codeWarnings } from "../../../../../../actors/delivery/transform/check_code.ts";
import { READY, READY_NAMES } from "../../../../../../actors/delivery/transform/ready.ts";
import { ApiError, type FieldError } from "../../../../../../lib/errors.ts";
import type { TransformationShown } from "../../../../../api/transformations.ts";
import { refusalAt } from "../../../../forms/refusal.tsx";
import { offers } from "../../../../offers.ts";
import { plural } from "../../../../format.ts";
import { type ConsoleContext, type Html, type PageView, redirect, type View } from "../../../../table.ts";
import { Card, Code, Empty, Fold, Form, Note } from "../../../../ui/kit.ts";
import { Input } from "../../form/input.tsx";
import { baseOf } from "../../frame.tsx";
import { type SettingsForm, settingsForm, settingsFrame } from "../frame.tsx";
import { tried } from "./tried.tsx";
import { Versions } from "./versions.tsx";

const ROW = "/v1/webhooks/{webhook_id}/transformation";
const FIRST_CODE = `export default (event) => ({
  body: { kind: event.type, ...event.data },
});
`;
const EDITOR_HINT =
  "It gets the event and returns body, and optionally headers and contentType, or cancel: true to skip the event. " +
  "Time is UTC. A test shows console.log. It has no network. Secrets belong in the endpoint's custom headers.";
const DONE = new Map([
  [
    "save",
    "Saved. New events use this code, and so do those that waited for it. Events that were already tried keep their body.",
  ],
  ["remove", "Removed. New events are sent as they are."],
]);

/** What was sent with the form, and what came of it. */
interface Draft {
  code?: string;
  error?: string;
  results?: Html;
}

export async function changeTransformation(c: ConsoleContext): Promise<View> {
  const params = { webhook_id: c.params.webhook_id! }, act = c.form.get("act");
  const code = (c.form.get("code") ?? "").replaceAll("\r\n", "\n");
  try {
    demandOffered(c.visitor.options, "transformations");
    if (act === "save") await c.api.call(`PUT ${ROW}`, { params, body: { code } });
    else if (act === "remove") await c.api.call(`DELETE ${ROW}`, { params });
    else {return await transformationPage(c, {
        code,
        results: await tried(c, (await settingsForm(c)).row, code),
      });}
    return redirect(`${c.url.pathname}?done=${act}`);
  } catch (refusal) {
    // What was typed is not lost, also when the sandbox is busy or the portal no longer offers transformations.
    if (!(refusal instanceof ApiError)) throw refusal;
    if (offers(c, "transformations") && ![400, 409, 429, 503].includes(refusal.status)) throw refusal;
    const [field] = (refusal.details?.errors ?? []) as FieldError[];
    const error = field ? `The code ${field.message}` : `${refusal.message} ${refusal.fix}`;
    return { ...await transformationPage(c, { code, error }), status: refusal.status };
  }
}

export async function transformationPage(c: ConsoleContext, draft: Draft = {}): Promise<PageView> {
  const f = await settingsForm(c);
  if (draft.error) f.refusal = refusalAt("code", draft.error);
  const shown = await c.api.call<TransformationShown>(`GET ${ROW}`, { params: { webhook_id: f.row.id } });
  const manage = !f.isReadOnly && !f.row.source, inUse = shown.versions[0]?.code ?? null;
  const { whyNoOwnCode } = c.services.sandbox;
  const code = draft.code ?? chosen(c, shown) ?? inUse ?? (whyNoOwnCode === undefined ? FIRST_CODE : ""),
    done = DONE.get(c.query.get("done") ?? "");
  const isJustSaved = manage && c.query.get("done") === "save";
  const warnings = isJustSaved ? await codeWarnings(c.services.sandbox, f.row, inUse, "code") : [];
  const state = inUse === null ? "Events are sent as they are" : `Version ${shown.version} is in use`;
  const misfit = templateFault(f.row, code);
  const body = (
    <>
      {done === undefined ? null : <Note tone="ok" title={done} />}
      {warnings.map(({ message }) => <Note tone="warn" title={message} />)}
      {manage ? <TemplatesOnly c={c} /> : null}
      {misfit && <Note tone="warn" title={`This code ${misfit}.`} />}
      {shown.waiting === 0 ? null : (
        <Note
          tone="bad"
          title={`${plural(shown.waiting, "event waits", "events wait")}, because the code fails.`}
        >
          {shown.error === null ? null : <p class="mono">{shown.error}</p>}
          <p>
            No attempt is used up. What waits is sent with the next version.{" "}
            {manage ? <a href={`${baseOf(f.row)}/cancel`} data-dialog>Cancel these events…</a> : null}
          </p>
        </Note>
      )}
      <Card
        id="editor"
        title="Transformation"
        hint={manage && code !== (inUse ?? "") ? `Not saved. ${state}` : state}
      >
        {manage ? <Editor f={f} code={code} /> : inUse === null
          ? (
            <Empty title="No transformation">
              Code can modify each payload, for example into a message for Slack.
            </Empty>
          )
          : <Code id="code" text={inUse} label="The code in use" />}
        <HelpLink topic="transformations" visitor={c.visitor} />
      </Card>
      {draft.results}
      {shown.versions.length > 0 && <Versions f={f} versions={shown.versions} />}
      {manage && inUse !== null && !f.row.integration && <Removal c={c} />}
    </>
  );
  return settingsFrame(c, f.endpoint, "transformation", body);
}

function chosen({ query }: ConsoleContext, { versions }: TransformationShown): string | null {
  const ready = READY_NAMES.find((name) => name === query.get("ready"));
  if (ready !== undefined) return READY[ready].code;
  return versions.find(({ version }) => String(version) === query.get("version"))?.code ?? null;
}

/** The portal does not tell the operator's customers where the service runs. */
function TemplatesOnly({ c }: { c: ConsoleContext }) {
  const why = c.services.sandbox.whyNoOwnCode;
  return why === undefined
    ? null
    : (
      <Note tone="idle" title="Only the built-in templates run on this service.">
        <p>
          Code of your own cannot be saved{c.visitor.portal ? "" : `, because ${why}`}. Choose a template, or
          transform events at their receiver.
        </p>
      </Note>
    );
}

function Editor({ f, code }: { f: SettingsForm; code: string }): Html {
  const { c } = f, here = c.url.pathname, readonly = c.services.sandbox.whyNoOwnCode !== undefined;
  const templates = (
    <p class="row wrap">
      <span class="muted">{readonly ? "Choose a template" : "Start from"}</span>
      {READY_NAMES.map((name) => (
        <a class="button small" href={`${here}?ready=${name}`}>{READY[name].title}</a>
      ))}
    </p>
  );
  if (readonly && code === "" && f.refusal === null) return templates;
  return (
    <Form c={c} action={here} label="Transformation">
      {templates}
      <Input
        f={f}
        name="code"
        label="JavaScript"
        hint={!readonly && EDITOR_HINT}
        rows={8}
        stored={code}
        attributes={{ maxlength: MAX_CODE_CHARS, required: true, readonly }}
      />
      <div class="row">
        {holds(c.visitor.key, "events:read") && (
          <button type="submit" class="button" name="act" value="try" formaction={`${here}#tried`}>
            Test on the latest events
          </button>
        )}
        <button type="submit" class="button primary push" name="act" value="save">Save</button>
      </div>
    </Form>
  );
}

const Removal = ({ c }: { c: ConsoleContext }): Html => (
  <Fold class="card advanced" summary={<b>Remove the transformation…</b>}>
    <Form c={c} action={c.url.pathname}>
      <div class="card-body row loose">
        <p class="grow">
          New and pending events are then sent whole. Retries and resends keep their stored output.
        </p>
        <button type="submit" class="button danger" name="act" value="remove">Remove</button>
      </div>
    </Form>
  </Fold>
);
