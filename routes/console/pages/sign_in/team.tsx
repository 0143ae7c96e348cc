/** The Team tab of Settings: who is signed in, and the confirmation that signs somebody out. */
import { type Role, ROLE_LABELS } from "../../../../actors/accounts/keys/roles.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { isPerson } from "../../../../actors/accounts/keys/people.ts";
import { readSignIn } from "../../../../actors/accounts/sessions/sign_ins.ts";
import type { OperatorId } from "../../../../lib/store/rows/console.ts";
import type { SignInShown } from "../../../api/sign_ins.ts";
import { plural } from "../../format.ts";
import { type Place, placeOf } from "../../reach.ts";
import { CALLBACK_PATH } from "../../session/flow.ts";
import type { List } from "../../shapes.ts";
import {
  type ConsoleContext,
  type ConsoleRow,
  get,
  type Html,
  page,
  post,
  redirect,
  type View,
} from "../../table.ts";
import { Card, Dialog, Facts, Note, pager, Pill, Table, Th, Time } from "../../ui/kit.ts";
import { SettingsHead } from "../keys/shared.tsx";

const TEAM_PATH = "/console/platform/team";

/** @throws ApiError 404 below the platform's level */
const platformOf = (c: ConsoleContext): Promise<Place> =>
  placeOf({ kv: c.services.kv, key: c.visitor.key }, "platform");

async function teamPage(c: ConsoleContext): Promise<View> {
  const place = await platformOf(c), query = { limit: "100", cursor: c.query.get("cursor") ?? undefined };
  const { data, next_cursor } = await c.api.call<List<SignInShown>>("GET /v1/sign-ins", { query });
  const head = ["Name", "Role", "Status", "Last sign-in", null].map((text) => <Th>{text}</Th>);
  data.sort((a, b) => b.signed_in_at.localeCompare(a.signed_in_at));
  return page(
    "Team",
    <>
      <SettingsHead c={c} place={place} />
      {c.query.get("done") === "ended" && <Note tone="ok" title="The sessions have ended." />}
      <Card flush footer={pager(c.url, next_cursor)}>
        <Table label="Sign-ins" head={head}>{data.map((shown) => signInRow(c, shown))}</Table>
      </Card>
      <Provider c={c} />
    </>,
    { place, nav: "settings" },
  );
}

function signInRow(c: ConsoleContext, shown: SignInShown): Html {
  const { key } = c.visitor, { id, name, role, sessions } = shown;
  const action = sessions > 0 ? "End sessions" : "End portal links";
  return (
    <tr>
      <th scope="row">
        <b class="break">{name}</b> {id === key.id && <span class="tag">You</span>}
        <small class="break">{shown.type === "key" ? "API key" : shown.email}</small>
      </th>
      <td>{role === null ? "Custom" : ROLE_LABELS[role]}</td>
      <td>
        {sessions > 0 ? <Pill tone="ok">Signed in</Pill> : <Pill tone="idle">Signed out</Pill>}
        {sessions > 1 && <small>{plural(sessions, "session")}</small>}
      </td>
      <td>
        <Time at={Date.parse(shown.signed_in_at)} now={c.now} />
      </td>
      <td>
        <div class="row wrap">
          <span class="push" />
          {holds(key, "audit:read") && (
            <a
              class="button small"
              href={`/console/platform/audit?actor=${id}`}
              aria-label={`Activity of ${name}`}
            >
              Activity
            </a>
          )}
          {shown.permissions.every((one) => holds(key, one)) && (
            <a
              class="button small"
              href={`${TEAM_PATH}/${id}/end`}
              aria-label={`${action} of ${name}`}
              data-dialog
            >
              {action}
            </a>
          )}
        </div>
      </td>
    </tr>
  );
}

function Provider({ c }: { c: ConsoleContext }): Html {
  const { oidc, config: { consoleUrl } } = c.services;
  const code = (text: string | null | undefined): Html => text ? <code class="break">{text}</code> : null;
  const roles = Object.entries(oidc?.settings.roles ?? {})
    .map(([role, entries]) => [ROLE_LABELS[role as Role], code(entries.join(", ")) ?? "Nobody"]);
  return (
    <Card
      title="Single sign-on"
      hint={<a class="link" href="/docs/operate/team" target="_blank" rel="noopener">Guide</a>}
    >
      {oidc === undefined && (
        <p>
          Single sign-on is off. Connect an OpenID Connect provider, or give each person an API key with a
          role.
        </p>
      )}
      <Facts
        of={{
          Issuer: code(oidc?.settings.issuer),
          "Redirect URI": code(consoleUrl && consoleUrl + CALLBACK_PATH),
        }}
      />
      {oidc && <Facts of={Object.fromEntries(roles)} />}
    </Card>
  );
}

async function endPage(c: ConsoleContext): Promise<View> {
  const place = await platformOf(c), found = await readSignIn(c.services, c.params.operator_id as OperatorId);
  const title = found?.sessions.length === 0 ? "End portal links" : "End sessions";
  const button = found && <button type="submit" class="button danger">{title}</button>;
  const lead = [...new Set([found?.key.name, found?.key.email])].filter(Boolean).join(", ");
  return page(
    title,
    <Dialog c={c} title={title} lead={lead} action={c.url.pathname} back={TEAM_PATH} buttons={button}>
      {found?.key.id === c.visitor.key.id && <Note tone="warn" title="This signs you out, too." />}
      {found === null ? <p>These sessions have already ended.</p> : isPerson(found.key)
        ? (
          <>
            <p>
              This person is signed out of every browser, and the portal links that they created stop working.
            </p>
            <p>
              To keep them out, also remove them at your identity provider, and revoke the API keys that they
              created.
            </p>
          </>
        )
        : <p>Every browser that signed in with this key is signed out. The key works until you revoke it.</p>}
    </Dialog>,
    { place, nav: "settings" },
  );
}

async function end(c: ConsoleContext): Promise<View> {
  await platformOf(c);
  await c.api.call("DELETE /v1/sign-ins/{operator_id}", { params: c.params });
  return redirect(c.params.operator_id === c.visitor.key.id ? "/console/sign-in" : `${TEAM_PATH}?done=ended`);
}

export const teamRows: ConsoleRow[] = [
  get("/platform/team", "keys:manage", teamPage),
  get("/platform/team/{operator_id}/end", "keys:manage", endPage),
  post("/platform/team/{operator_id}/end", "keys:manage", end),
];
