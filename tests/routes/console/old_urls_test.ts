/** Sent e-mails and bookmarks hold the URLs of 0.11.0. Each still leads to a page. */
import assert from "node:assert/strict";
import { withApi } from "../api/support.ts";
import { seed } from "./seed.ts";
import { signedIn, Visitor } from "./support.ts";

const below = (base: string, paths: string) => [base, ...paths.split(/\s+/).map((path) => `${base}/${path}`)];

Deno.test(
  "old URLs: each page of 0.11.0 opens or redirects to one that does, in the console and the portal",
  withApi(async (api) => {
    const { acme, endpoints: { healthy }, events, attempts } = await seed(api.services),
      { secret: key, row } = await api.key();
    const shared = [
      ...below("", `help find?q=order-1001 events/${events[0].id}`),
      ...below(
        `/endpoints/${healthy.id}`,
        `activity edit recover?what=missed cancel settings authentication transformation replay
      replays/${api.services.ids.ulid()} deliveries deliveries?status=dead deliveries/export deliveries/${
          attempts[0].id
        }
      email-alerts`,
      ),
      ...below(
        `/${acme.id}`,
        `activity start endpoints endpoints?state=waiting endpoints/new endpoints/new/slack attempts
      attempts/export events events/export live catalogue catalogue/order.paid email-alerts`,
      ),
    ];
    const operators = [
      ...below("", `scopes dead-letters outboxes tenants/new keys/${row.id}/rotate keys/${row.id}/revoke`),
      ...below(
        `/${acme.id}`,
        "erase settings delete access event-types/edit/order.paid event-types/delete/order.paid",
      ),
      ...below(
        "/platform",
        "start attempts live catalogue event-types/new keys keys/new audit audit/export branding",
      ),
    ];
    const customer = new Visitor(api), lost = [];
    await customer.enter(
      (await api.call("POST", `/v1/tenants/${acme.id}/portal-links`, { key, body: { mode: "manage" } })).body
        .url,
    );
    for (
      const [visitor, paths] of [[await signedIn(api, key), [...shared, ...operators]], [customer, shared]]
    ) {
      for (const path of paths) {
        let got = await visitor.get(`/console${path}`);
        for (
          let hops = 0;
          got.location !== null && !got.location.includes("sign-in") && hops < 3;
          hops++
        ) got = await visitor.get(got.location);
        if (got.status !== 200) lost.push(`${path}: ${got.status}`);
      }
    }
    assert.deepEqual(lost, []);
  }),
);
