/** The settings of an endpoint, its signing secret, and its removal. */
import { hasReadableSecrets } from "../../../../actors/accounts/endpoints/credentials/read_back.ts";
import { DEFAULT_OVERLAP_HOURS, MAX_OVERLAP_HOURS } from "../../../../actors/accounts/keys/key_rules.ts";
import { HelpLink } from "../../help/links.tsx";
import { kindOf } from "../../../../lib/destinations/kinds.ts";
import { rateWords } from "../../../../lib/rate_words.ts";
import { type EndpointRow, signatureVersionsOf } from "../../../../lib/store/rows/endpoints.ts";
import type { RetrySchedule } from "../../../../lib/retries/schedule.ts";
import { type Endpoint, endpointOf, type Place } from "../../reach.ts";
import type { ConsoleContext, Html, PageView } from "../../table.ts";
import { Card, PostForm, Time } from "../../ui.tsx";
import { AUTH_METHODS } from "../authentication/auth_methods.ts";
import { RevealButton } from "../authentication/reveal.tsx";
import { mayManage, newOnce, SecretField } from "./acts.tsx";
import { legacyShown } from "./form/legacy.tsx";
import { SettingRows } from "./plain_settings.tsx";
import { LabelRows } from "./form/labels.tsx";
import { baseOf, endpointFrame } from "./frame.tsx";
import { HeaderTags } from "./headers.tsx";
import { RetryRows } from "./retries.tsx";

export async function settingsPage(c: ConsoleContext): Promise<PageView> {
  const found = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  const manage = mayManage(c.visitor, found), base = baseOf(found.row);
  return endpointFrame(
    c,
    found,
    "/settings",
    "Settings",
    <div class="stack">
      <Settings
        endpoint={found}
        place={found.place}
        now={c.now}
        manage={manage}
        portal={c.visitor.portal}
        schedule={c.services.scheduleOf(found.row)}
      />
      {manage ? <Secrets c={c} base={base} endpoint={found} /> : null}
      {manage ? <Removal c={c} base={base} /> : null}
    </div>,
  );
}

function Settings(
  { endpoint: { row, health }, place, now, manage, portal, schedule }: {
    endpoint: Endpoint;
    place: Place;
    now: number;
    manage: boolean;
    portal: boolean;
    schedule: RetrySchedule;
  },
) {
  const all = row.events[0] === "*";
  const overlap = row.prev_secret_expires_at !== null && row.prev_secret_expires_at > now;
  const rate = row.max_per_second
    ? rateWords(row.max_per_second) + (row.inherits_rate ? " (default)" : "")
    : undefined;
  return (
    <Card title="Settings" hint={manage ? <a href={`${baseOf(row)}/edit`}>Edit</a> : undefined}>
      <dl class="facts wide">
        <dt>Id</dt>
        <dd class="mono">{row.id}</dd>
        <LabelRows row={row} portal={portal} />
        <dt>Belongs to</dt>
        <dd>{place.name}</dd>
        {row.integration === undefined ? null : (
          <>
            <dt>Posts to</dt>
            <dd>{kindOf(row).title}</dd>
          </>
        )}
        {/* The description stands under the page's title. */}
        <SettingRows
          section="general"
          row={row}
          own={{ description: null, max_per_second: rate, ...!row.ordering && { on_dead: null } }}
        />
        <RetryRows row={row} schedule={schedule} place={place} />
        <dt>Event types</dt>
        <dd>
          {all
            ? "All, including future types"
            : <ul class="tags">{row.events.map((type) => <li class="tag">{type}</li>)}</ul>}
        </dd>
        {row.identity_ids === null ? null : (
          <>
            <dt>Identities</dt>
            <dd>
              <ul class="tags">{row.identity_ids.map((id) => <li class="tag">{id}</li>)}</ul>
            </dd>
          </>
        )}
        {row.channels === undefined ? null : (
          <>
            <dt>Channels</dt>
            <dd>
              <ul class="tags">{row.channels.map((name) => <li class="tag wrap">{name}</li>)}</ul>
            </dd>
          </>
        )}
        <dt>Filter</dt>
        <dd>{row.filter ? <code class="wrap">{row.filter}</code> : "None"}</dd>
        {row.integration === undefined ? <SettingRows section="format" row={row} /> : null}
        <dt>Own headers</dt>
        <dd>
          <HeaderTags row={row} />
        </dd>
        <dt>Authentication</dt>
        <dd>
          <a href={`${baseOf(row)}/authentication`}>
            {row.auth === undefined ? "None" : AUTH_METHODS[row.auth.type].label}
          </a>
        </dd>
        <ReceiverRows row={row} now={now} />
        {row.legacy_signature === undefined ? null : (
          <>
            <dt>Old signature</dt>
            <dd>
              <code class="wrap">{legacyShown(row.legacy_signature)}</code>
            </dd>
          </>
        )}
        {overlap
          ? (
            <>
              <dt>Old secret</dt>
              <dd>
                signs beside the new one until <Time full at={row.prev_secret_expires_at!} now={now} />
              </dd>
            </>
          )
          : null}
        <dt>Last success</dt>
        <dd>{health?.last_success_at ? <Time full at={health.last_success_at} now={now} /> : "Never"}</dd>
        <dt>Last failure</dt>
        <dd>{health?.last_failure_at ? <Time full at={health.last_failure_at} now={now} /> : "Never"}</dd>
        <dt>Created</dt>
        <dd>
          <Time full at={row.created_at} now={now} />
        </dd>
      </dl>
    </Card>
  );
}

function ReceiverRows({ row, now }: { row: EndpointRow; now: number }): Html {
  const versions = signatureVersionsOf(row), verifiedAt = row.verification?.verified_at;
  const passed = verifiedAt && (
    <>
      Passed <Time at={verifiedAt} now={now} />
    </>
  );
  return (
    <>
      <dt>Signatures</dt>
      <dd>
        {versions.map((version) => `${version} (${version === "v1" ? "HMAC-SHA256" : "Ed25519"})`).join(", ")}
        {row.v1a_public && (
          <div>
            <code class="wrap">{row.v1a_public}</code>
          </div>
        )}
        {versions.includes("v2a") && (
          <div>
            v2a also needs the endpoint's id: <code class="wrap">{row.id}</code>
          </div>
        )}
      </dd>
      <SettingRows
        section="receiver"
        row={row}
        own={{ require_verification: row.verification && (passed || "Not passed yet") }}
      />
    </>
  );
}

function Secrets(
  { c, base, endpoint }: { c: ConsoleContext; base: string; endpoint: Endpoint & { place: Place } },
) {
  const readable = hasReadableSecrets(endpoint.place.tenant);
  return (
    <Card
      title="Signing secret"
      hint={`Of ${new URL(endpoint.row.url).host} alone; ${
        readable ? "each reveal is audited" : "never shown again"
      }`}
    >
      <div class="stack">
        {readable ? <RevealButton c={c} id={endpoint.row.id} /> : null}
        <PostForm action={`${base}/rotate-secret`} csrf={c.csrf} once={newOnce(c)} label="Rotate the secret">
          <div class="field">
            <label for="overlap">Also sign with the old secret for</label>
            <select id="overlap" name="overlap_hours" aria-describedby="overlap-hint">
              {[0, 1, DEFAULT_OVERLAP_HOURS, 72, MAX_OVERLAP_HOURS].map((hours) => (
                <option value={String(hours)} selected={hours === DEFAULT_OVERLAP_HOURS}>
                  {hours === 0
                    ? "no time: it stops at once"
                    : hours < 48
                    ? `${hours} h`
                    : `${hours / 24} days`}
                </option>
              ))}
            </select>
            <div class="hint" id="overlap-hint">
              During the overlap each delivery carries two signatures, so that receivers can change over
              without a gap.
            </div>
          </div>
          <SecretField />
          <div>
            <button type="submit">Rotate the secret</button>
          </div>
        </PostForm>
        <HelpLink topic="rotation" visitor={c.visitor} />
      </div>
    </Card>
  );
}

function Removal({ c, base }: { c: ConsoleContext; base: string }) {
  return (
    <Card title="Delete">
      <details>
        <summary>Delete this endpoint …</summary>
        <PostForm action={`${base}/delete`} csrf={c.csrf} once={newOnce(c)}>
          <p>
            What is pending for it is dropped. Its log stays readable until retention deletes it. This cannot
            be undone.
          </p>
          <div>
            <button type="submit" class="danger">Delete permanently</button>
          </div>
        </PostForm>
      </details>
    </Card>
  );
}
