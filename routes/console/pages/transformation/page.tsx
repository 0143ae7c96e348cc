/** An endpoint's own code: write it, try it on real events, save it. A link with `ready` or `version` fills the editor, and saves nothing. */
import { isOfPortal } from "../../../../actors/accounts/portal/portal.ts";
import { holds } from "../../../../actors/accounts/reach.ts";
import { MAX_CODE_CHARS } from "../../../../lib/runtime/sandbox/limits.ts";
import { HelpLink } from "../../help/links.tsx";
import { codeWarnings } from "../../../../actors/delivery/transform/check_code.ts";
import { READY, READY_NAMES } from "../../../../actors/delivery/transform/ready.ts";
import { ApiError, type FieldError } from "../../../../lib/errors.ts";
import { readyWarnings } from "../../../api/endpoints/chat.ts";
import type { TransformationShown } from "../../../api/transformations.ts";
import { plural } from "../../format.ts";
import { endpointOf } from "../../reach.ts";
import { type ConsoleContext, type Html, type PageView, redirect, type View } from "../../table.ts";
import { Card, Code, described, Empty, Field, Note, PostForm } from "../../ui/kit.ts";
import { baseOf, endpointFrame } from "../endpoint/frame.tsx";
import { mayManage, newOnce } from "../endpoint/acts.tsx";
import { tried } from "./tried.tsx";
import { Versions } from "./versions.tsx";

const ROW = "/v1/webhooks/{webhook_id}/transformation";
const FIRST_CODE = `export default (event) => ({
  body: { kind: event.type, ...event.data },
});
`;
const EDITOR_HINT =
  "It gets the event and returns body, and optionally headers and contentType, or cancel: true to skip the event. " +
  "Time is UTC. A try-out shows console.log. It has no network. Secrets belong in the endpoint's custom headers.";
const DONE = new Map([
  ["save", "Saved. New events use this code, and so do those that waited for it."],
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
    if (act === "save") await c.api.call(`PUT ${ROW}`, { params, body: { code } });
    else if (act === "remove") await c.api.call(`DELETE ${ROW}`, { params });
    else return await transformationPage(c, { code, results: await tried(c, code) });
    return redirect(`${c.url.pathname}?done=${act}`);
  } catch (refusal) {
    // What was typed is not lost, also when the sandbox is busy.
    if (!(refusal instanceof ApiError) || ![400, 409, 429, 503].includes(refusal.status)) throw refusal;
    const [field] = (refusal.details?.errors ?? []) as FieldError[];
    const error = field ? `The code ${field.message}` : `${refusal.message} ${refusal.fix}`;
    return { ...await transformationPage(c, { code, error }), status: refusal.status };
  }
}

export async function transformationPage(c: ConsoleContext, draft: Draft = {}): Promise<PageView> {
  const found = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  const shown = await c.api.call<TransformationShown>(`GET ${ROW}`, { params: { webhook_id: found.row.id } });
  const manage = mayManage(c.visitor, found), inUse = shown.versions[0]?.code ?? null;
  const { whyNoOwnCode } = c.services.sandbox;
  const code = draft.code ?? chosen(c, shown) ?? inUse ?? (whyNoOwnCode === undefined ? FIRST_CODE : ""),
    done = DONE.get(c.query.get("done") ?? "");
  const isJustSaved = manage && c.query.get("done") === "save";
  const warnings = isJustSaved ? await codeWarnings(c.services.sandbox, found.row, inUse, "code") : [];
  const state = inUse === null ? "Events are sent as they are" : `Version ${shown.version} is in use`;
  return endpointFrame(
    c,
    found,
    "/transformation",
    "Transformation",
    <div class="stack">
      {done === undefined ? null : <Note tone="ok" title={done} />}
      {warnings.map(({ message }) => <Note tone="warn" title={message} />)}
      {manage ? <TemplatesOnly c={c} /> : null}
      {readyWarnings(found.row, code, "code").map(({ message }) => (
        <Note tone="warn" title={`This code ${message}.`} />
      ))}
      {shown.waiting === 0 ? null : (
        <Note
          tone="bad"
          title={`${plural(shown.waiting, "event waits", "events wait")}, because the code fails.`}
        >
          {shown.error === null ? null : <p class="mono wrap">{shown.error}</p>}
          <p>
            No attempt is used up. What waits is sent with the next version.{" "}
            {manage ? <a href={`${baseOf(found.row)}/cancel`}>Cancel waiting events</a> : null}
          </p>
        </Note>
      )}
      <Card
        id="editor"
        title="What this endpoint is sent"
        hint={manage && code !== (inUse ?? "") ? `Not saved. ${state}` : state}
      >
        {manage
          ? <Editor c={c} code={code} error={draft.error} />
          : inUse === null
          ? (
            <Empty title="No transformation">
              Code can modify each payload, for example into a message for Slack.
            </Empty>
          )
          : <Code id="code" text={inUse} label="The code in use" />}
      </Card>
      <HelpLink topic="transformations" visitor={c.visitor} />
      {draft.results}
      {shown.versions.length === 0 ? null : <Versions c={c} versions={shown.versions} manage={manage} />}
      {manage && inUse !== null && !found.row.integration ? <Removal c={c} /> : null}
    </div>,
  );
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
          Code of your own cannot be saved{isOfPortal(c.visitor.key) ? "" : `, because ${why}`}. Choose a
          template, or transform events at their receiver.
        </p>
      </Note>
    );
}

function Editor({ c, code, error }: { c: ConsoleContext; code: string; error: string | undefined }) {
  const here = c.url.pathname, isReadOnly = c.services.sandbox.whyNoOwnCode !== undefined;
  const templates = (
    <p class="actions">
      <span class="muted">{isReadOnly ? "Choose a template" : "Start from"}</span>
      {READY_NAMES.map((name) => (
        <a class="button small-button" href={`${here}?ready=${name}`}>{READY[name].title}</a>
      ))}
    </p>
  );
  if (isReadOnly && code === "" && error === undefined) return templates;
  return (
    <PostForm action={here} csrf={c.csrf} once={newOnce(c)} label="Transformation">
      {templates}
      <Field
        id="code"
        label="JavaScript"
        error={error}
        hint={isReadOnly ? "It cannot be edited on this service." : EDITOR_HINT}
      >
        <textarea
          id="code"
          name="code"
          rows={Math.min(24, Math.max(8, code.split("\n", 24).length))}
          maxlength={MAX_CODE_CHARS}
          required
          readonly={isReadOnly}
          spellcheck={false}
          autocapitalize="off"
          {...described("code", error)}
        >
          {`\n${code}`}
        </textarea>
      </Field>
      <div class="actions">
        {holds(c.visitor.key, "events:read")
          ? (
            <button type="submit" name="act" value="try" formaction={`${here}#tried`}>
              Try on the last events
            </button>
          )
          : null}
        <button type="submit" name="act" value="save" class="primary">Save</button>
      </div>
    </PostForm>
  );
}

function Removal({ c }: { c: ConsoleContext }) {
  return (
    <Card title="Remove">
      <details>
        <summary>Remove the transformation …</summary>
        <PostForm action={c.url.pathname} csrf={c.csrf} once={newOnce(c)}>
          <p>
            Events are then sent whole, also those that wait for the code. Retries and replays keep their
            stored output. Its versions stay.
          </p>
          <div>
            <button type="submit" name="act" value="remove" class="danger">Remove</button>
          </div>
        </PostForm>
      </details>
    </Card>
  );
}
