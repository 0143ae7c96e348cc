/** The settings of an endpoint, its signing secret, and its removal. */
import { hasReadableSecrets } from "../../../../actors/accounts/endpoints/credentials/read_back.ts";
import { SETTINGS } from "../../../../actors/accounts/endpoints/settings/all.ts";
import { DEFAULT_OVERLAP_HOURS, MAX_OVERLAP_HOURS } from "../../../../actors/accounts/keys/key_rules.ts";
import { HelpLink } from "../../help/links.tsx";
import { kindOf } from "../../../../lib/destinations/kinds.ts";
import { rateWords } from "../../../../lib/rate_words.ts";
import { type EndpointRow, signatureVersionsOf } from "../../../../lib/store/rows/endpoints.ts";
import { type Endpoint, endpointOf, type Place } from "../../reach.ts";
import type { ConsoleContext, Html, PageView } from "../../table.ts";
import { Card, PostForm, Time } from "../../ui/kit.ts";
import { AUTH_METHODS } from "../authentication/auth_methods.ts";
import { RevealButton } from "../authentication/reveal.tsx";
import { mayManage, newOnce, SecretField } from "./acts.tsx";
import { legacyShown } from "./form/legacy.tsx";
import { Fact, SettingRows } from "./plain_settings.tsx";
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
      <Settings c={c} endpoint={found} manage={manage} />
      {manage ? <Secrets c={c} base={base} endpoint={found} /> : null}
      {manage ? <Removal c={c} base={base} /> : null}
    </div>,
  );
}

const tags = (names: string[] | null | undefined, style = "tag"): Html =>
  names && <ul class="tags">{names.map((name) => <li class={style}>{name}</li>)}</ul>;

function Settings(
  { c, endpoint, manage }: { c: ConsoleContext; endpoint: Endpoint & { place: Place }; manage: boolean },
) {
  const { row, health, place } = endpoint, { now } = c;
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
        <LabelRows row={row} portal={c.visitor.portal} />
        <dt>Belongs to</dt>
        <dd>{place.name}</dd>
        <Fact label={SETTINGS.integration.label}>
          {(row.integration ?? row.destination) && kindOf(row).title}
        </Fact>
        {Object.entries(row.destination ?? {}).map(([name, value]) => (
          <Fact
            label={name[0]!.toUpperCase() +
              name.slice(1).replaceAll("_", " ").replace(/\b(url|arn)$/, (word) => word.toUpperCase())}
          >
            {name !== "kind" && value !== null && <code class="wrap">{String(value)}</code>}
          </Fact>
        ))}
        {/* The description stands under the page's title. */}
        <SettingRows
          section="general"
          row={row}
          own={{ description: null, max_per_second: rate, ...!row.ordering && { on_dead: null } }}
        />
        <RetryRows row={row} schedule={c.services.scheduleOf(row)} place={place} />
        <Fact label={SETTINGS.events.label}>{all ? "All, including future types" : tags(row.events)}</Fact>
        <Fact label={SETTINGS.identity_ids.label}>{tags(row.identity_ids)}</Fact>
        <Fact label={SETTINGS.channels.label}>{tags(row.channels, "tag wrap")}</Fact>
        <Fact label={SETTINGS.filter.label}>
          {row.filter ? <code class="wrap">{row.filter}</code> : "None"}
        </Fact>
        {row.integration === undefined ? <SettingRows section="format" row={row} /> : null}
        <dt>{SETTINGS.headers.label}</dt>
        <dd>
          <HeaderTags row={row} />
        </dd>
        <dt>{SETTINGS.auth.label}</dt>
        <dd>
          <a href={`${baseOf(row)}/authentication`}>
            {row.destination
              ? "The destination's credentials"
              : row.auth === undefined
              ? "None"
              : AUTH_METHODS[row.auth.type].label}
          </a>
        </dd>
        {kindOf(row).configuration?.maxAttributes !== 0 && <ReceiverRows row={row} now={now} />}
        <Fact label={SETTINGS.legacy_signature.label}>
          {row.legacy_signature && <code class="wrap">{legacyShown(row.legacy_signature)}</code>}
        </Fact>
        {overlap && (
          <Fact label="Old secret">
            signs beside the new one until <Time full at={row.prev_secret_expires_at!} now={now} />
          </Fact>
        )}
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
      <dt>{SETTINGS.signature_versions.label}</dt>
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
