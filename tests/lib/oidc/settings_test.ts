/** The `PM_OIDC_*` settings, and how claims match them. */
import assert from "node:assert/strict";
import { inspect } from "node:util";
import { matchesOf } from "../../../actors/accounts/keys/people.ts";
import { identityOf } from "../../../lib/oidc/identity.ts";
import { parseConfig } from "../../support/settings.ts";
import { blocksOf } from "../../docs/support/blocks.ts";
import { SECRETS } from "../../e2e/process/support/remote_place.ts";
import { assignmentsOf } from "../../ops/variables.ts";
import { SSO_ENV } from "./person.ts";

const settingsOf = (env = {}) => parseConfig({ ...SSO_ENV, ...env }).oidc!;

Deno.test("sso settings: a list of roles reads the same however it is written", () => {
  for (
    const PM_OIDC_ADMINS of [
      "On call,o'neil@example.com",
      '" On call , O\'Neil@Example.com, "\r\n',
      "On call\r\no'neil@example.com\n",
      '["On call", "o\'neil@example.com"]',
    ]
  ) assert.deepEqual(settingsOf({ PM_OIDC_ADMINS }).roles.admin, ["On call", "o'neil@example.com"]);
  assert.deepEqual(settingsOf({ PM_OIDC_ADMINS: '["cn=ops,dc=acme"]' }).roles.admin, ["cn=ops,dc=acme"]);
});

Deno.test("sso settings: a mistake refuses the start with its cause, and nothing shows the secret", () => {
  const lists = [
    "@example.com",
    "*@example.com",
    "*",
    "a@example.com b@example.com",
    "a;b",
    '"a","b"',
    "[a]",
    "ops # us",
    "cn=ops,dc=acme",
  ];
  for (
    const [env, cause] of [
      ...lists.map((PM_OIDC_VIEWERS) =>
        [{ PM_OIDC_VIEWERS }, /PM_OIDC_VIEWERS must be a comma list/] as const
      ),
      [{ PM_OIDC_ADMINS: "", PM_OIDC_SUPPORT: ",", PM_OIDC_VIEWERS: "[]" }, /must list a group/],
      [{ PM_OIDC_ISSUER: "" }, /PM_OIDC_ISSUER must be set/],
      [{ PM_OIDC_CLIENT_SECRET: "" }, /PM_OIDC_CLIENT_SECRET must be set/],
      [{ PM_OIDC_CLIENT_SECRET: "s=cret # from the provider" }, /PM_OIDC_CLIENT_SECRET.*comment/],
      [{ PM_OIDC_CLIENT_ID: "${ID}" }, /PM_OIDC_CLIENT_ID.*not expanded/],
      [{ PM_OIDC_ISSUER: "id.example.com" }, /must be a URL/],
      [
        { PM_OIDC_ISSUER: "https://id.example.com/.well-known/openid-configuration" },
        /not the discovery document/,
      ],
      [{ PM_OIDC_ADMIN: "ops" }, /PM_OIDC_ADMINS/],
      [{ PM_ENV: "production" }, /must begin with https[^]*needs PM_PUBLIC_URL/],
    ] as const
  ) {
    assert.throws(
      () => settingsOf(env),
      ({ message }: Error) => cause.test(message) && !message.includes("s=cret"),
      inspect(env),
    );
  }
  assert.doesNotMatch(inspect(settingsOf()) + JSON.stringify(settingsOf()), /s=cret/);
});

Deno.test("sso settings: what matches a list of roles", () => {
  const { roles } = settingsOf({ PM_OIDC_ADMINS: "ops,kim@example.com,group:it@example.com,dev:7" });
  const email = "kim@example.com", url = "https://example.com/groups";
  for (
    const [reason, idToken, userinfo, expected, claim = "groups"] of [
      ["one group as text", { groups: "ops" }, {}, ["ops"]],
      ["both places", { groups: ["ops", 1, null] }, { groups: ["viewer"] }, ["ops", "viewer"]],
      ["exactly", { groups: ["Ops", "/ops", "devops", "ops,x"] }, {}, []],
      ["a JSON list in a string", { groups: '["dev","ops"]' }, {}, ["ops"]],
      ["Cognito's list", { groups: "[ops, it%40example.com]" }, {}, ["ops", "group:it@example.com"]],
      ["commas alone make no list", { groups: "dev,ops" }, { groups: "[dev%2Cops]" }, []],
      ["a member of a list is one name", { groups: ['["ops"]', "[ops]"] }, {}, []],
      ["Zitadel's roles", { groups: { ops: { 1: "a.example" }, dev: { 1: "a.example" } } }, {}, ["ops"]],
      ["a role in one organization", { groups: [{ dev: { 7: "b.example" } }] }, {}, ["dev:7"]],
      ["flags", { groups: { ops: false, viewer: true } }, {}, ["viewer"]],
      ["a field is no group", { groups: [{ name: "dev", ops: true }] }, {}, []],
      ["a path", { access: { "my.app": { roles: ["ops"] } } }, {}, ["ops"], "access.my.app.roles"],
      ["a URL as the name", { [url]: ["ops"] }, {}, ["ops"], url],
      ["the literal name first", { a: { b: "viewer" }, "a.b": "ops" }, {}, ["ops"], "a.b"],
      ["a group with an @", { groups: ["it@example.com", email] }, {}, ["group:it@example.com"]],
      ["an address is no group", { email: "ops", email_verified: true }, {}, []],
      ["verified in the token", { email, email_verified: true }, { email }, [email]],
      ["verified as text", {}, { email, email_verified: "true" }, [email]],
      ["unverified as text", {}, { email, email_verified: "false" }, []],
      ["another address is verified", { email: "eve@example.com", email_verified: true }, { email }, []],
      ["the Kelvin sign is no k", { email: "\u212Aim@example.com", email_verified: true }, {}, []],
    ] as const
  ) {
    assert.deepEqual(
      matchesOf(identityOf({ sub: "1", ...idToken }, userinfo, claim), roles),
      expected,
      reason,
    );
  }
});

Deno.test("sso settings: those of the guide suit production", async () => {
  const block = (await blocksOf("docs/operate/team.md")).find(({ code }) => code.includes("PM_OIDC_ISSUER"));
  const { oidc } = parseConfig({
    PM_ENV: "production",
    ...SECRETS,
    ...Object.fromEntries(assignmentsOf(block!.code)),
  });
  assert.deepEqual(oidc!.roles, {
    admin: ["platform", "ada@example.com"],
    support: ["support"],
    viewer: ["engineering"],
  });
});
