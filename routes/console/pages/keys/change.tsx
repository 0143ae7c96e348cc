/** The confirmations that rotate and revoke an API key. */
import { DEFAULT_OVERLAP_HOURS } from "../../../../actors/accounts/keys/key_rules.ts";
import { MAX_OVERLAP_HOURS } from "../../../../lib/limits.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { isPerson } from "../../../../actors/accounts/keys/people.ts";
import { plural, zonedMoment } from "../../format.ts";
import { type Refusal, RefusalNote, refusalOf } from "../../forms/refusal.tsx";
import { homeOf, type Place, placeOf } from "../../reach.ts";
import type { List } from "../../shapes.ts";
import { type ConsoleContext, type Html, page, redirect, type View } from "../../table.ts";
import { described, Dialog, Field, Note } from "../../ui/kit.ts";
import { isActive, KeyFacts, type KeyShown, keysPath, newKeyPage, placePathOf } from "./shared.tsx";

const LABELS = { overlap_hours: "The old key stops working" };
const OVERLAP_HOURS = [0, 1, DEFAULT_OVERLAP_HOURS, MAX_OVERLAP_HOURS];

interface Target {
  shown: KeyShown;
  place: Place;
  params: { key_id: string };
  /** The visitor signed in with it. */
  isOwn: boolean;
}

async function targetOf(c: ConsoleContext): Promise<Target> {
  const { key } = c.visitor, params = { key_id: c.params.key_id! };
  const shown = await c.api.call<KeyShown>("GET /v1/keys/{key_id}", { params });
  const place = await placeOf({ kv: c.services.kv, key }, placePathOf(shown));
  return { shown, place, params, isOwn: shown.id === key.id };
}

/** Whether no other active platform key can create keys. */
async function isLastPlatformKey(c: ConsoleContext, shown: KeyShown): Promise<boolean> {
  const managesKeys = (one: KeyShown): boolean => isActive(one, c.now) && holds(one, "keys:manage");
  if (shown.level !== "platform" || !managesKeys(shown)) return false;
  // A visitor's own key is such a key, so no other can be the last. A person has none.
  if (shown.id !== c.visitor.key.id && !isPerson(c.visitor.key)) return false;
  let cursor: string | undefined;
  do {
    const list = await c.api.call<List<KeyShown>>("GET /v1/keys", { query: { limit: "100", cursor } });
    if (list.data.some((one) => one.id !== shown.id && managesKeys(one))) return false;
    cursor = list.next_cursor ?? undefined;
  } while (cursor !== undefined);
  return true;
}

function confirmation(
  c: ConsoleContext,
  { shown, place }: Target,
  { verb, notes, fields, refusal }: {
    verb: "Rotate" | "Revoke";
    notes: Html;
    fields: Html;
    refusal: Refusal | null;
  },
): View {
  const title = `${verb} API key`, active = isActive(shown, c.now);
  const button = (
    <button type="submit" class={verb === "Revoke" ? "button danger" : "button primary"}>{verb} key</button>
  );
  return page(
    title,
    <Dialog c={c} title={title} action={c.url.pathname} back={keysPath(place)} buttons={active && button}>
      <RefusalNote refusal={refusal} labels={LABELS} />
      {active ? notes : <Note tone="idle" title="This key no longer works." />}
      <KeyFacts shown={shown} place={place} now={c.now} />
      {active && fields}
    </Dialog>,
    { place, nav: "settings", ...refusal && { status: 400 } },
  );
}

export async function revokeKeyPage(c: ConsoleContext): Promise<View> {
  const target = await targetOf(c), { shown, params, isOwn } = target;
  let refusal: Refusal | null = null;
  if (c.form.get("confirm") === shown.id) {
    try {
      await c.api.call("DELETE /v1/keys/{key_id}", { params });
      const home = homeOf(c.visitor.key), list = home === "platform" ? home : target.place.path;
      return redirect(isOwn ? "/console/sign-in?ended=1" : `/console/${list}/keys?done=revoked`);
    } catch (thrown) {
      refusal = refusalOf(thrown, LABELS);
    }
  }
  const notes = (
    <>
      {await isLastPlatformKey(c, shown) && (
        <Note tone="bad" title="This is the last platform key that can create keys.">
          <a href="/console/platform/keys/new">Add another one</a> first. Otherwise you need{" "}
          <code>pylota-webhooks keys create --level platform</code>{" "}
          on the server to get back in{isOwn ? "" : " while single sign-on is down"}.
        </Note>
      )}
      {isOwn && <Note tone="warn" title="You are signed in with this key. Revoking it signs you out." />}
    </>
  );
  const fields = (
    <>
      <input type="hidden" name="confirm" value={shown.id} />
      <p>
        The key stops working within seconds, and so do its console sessions and the portal links that it
        created. This cannot be undone.
      </p>
    </>
  );
  return confirmation(c, target, { verb: "Revoke", notes, fields, refusal });
}

export async function rotateKeyPage(c: ConsoleContext): Promise<View> {
  const target = await targetOf(c), { place, params, isOwn } = target, chosen = c.form.get("overlap_hours");
  const ownNote = (text: string): Html =>
    isOwn && <Note tone="warn" title="You are signed in with the old key.">{text}</Note>;
  let refusal: Refusal | null = null;
  if (chosen !== null) {
    try {
      const body = { overlap_hours: /^\d+$/.test(chosen) ? Number(chosen) : chosen },
        once = c.form.get("once");
      const created = await c.api.call<KeyShown>("POST /v1/keys/{key_id}/rotate", { params, body, once });
      const ends = body.overlap_hours === 0 ? "has ended" : "ends with it";
      return newKeyPage(c, created, place, ownNote(`This session ${ends}. Sign in again with the new key.`));
    } catch (thrown) {
      refusal = refusalOf(thrown, LABELS);
    }
  }
  const error = refusal?.errors.get("overlap_hours");
  const fields = (
    <Field
      id="overlap_hours"
      label={LABELS.overlap_hours}
      hint="Its sessions and portal links end with it. The new key has the same name, scope, permissions and expiry."
      error={error}
    >
      <select id="overlap_hours" name="overlap_hours" {...described("overlap_hours", error)}>
        {OVERLAP_HOURS.map((hours) => (
          <option value={hours} selected={hours === Number(chosen ?? DEFAULT_OVERLAP_HOURS)}>
            {hours === 0
              ? "Immediately"
              : `In ${hours > 24 ? plural(hours / 24, "day") : plural(hours, "hour")}`}
          </option>
        ))}
      </select>
    </Field>
  );
  const { expires_at: expiry } = target.shown;
  const notes = [
    ownNote("This session ends when it stops working. Copy the new key from the next page."),
    expiry && (
      <Note
        tone="warn"
        title={`Both keys stop working at ${zonedMoment(Date.parse(expiry), c.now)} at the latest.`}
      >
        For a later expiry, create a new key instead.
      </Note>
    ),
  ];
  return confirmation(c, target, { verb: "Rotate", notes, fields, refusal });
}
