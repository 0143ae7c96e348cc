/** The usual case comes first: the URL of a new endpoint, four tabs of settings, and the application's own event types. */
import assert from "node:assert/strict";
import { Parser } from "htmlparser2";
import { FEATURE_NAMES } from "../../../../lib/portal_features.ts";
import { DESTINATION_KINDS } from "../../../../lib/destinations/kinds.ts";
import { fixtureOf } from "../../../lib/destinations/support.ts";
import { URL_OK, withApi } from "../../api/support.ts";
import { advancedOf, fieldsOf, setUp, submit, tabsOf } from "./support.ts";

/** The controls of the page's `main` that no closed fold hides, in order: `url`, `kind=slack`, `events=order.paid`. */
function unfolded(html: string): string[] {
  const controls: string[] = [], isHiding: boolean[] = [];
  new Parser({
    onopentag(tag, { name, value, type = "", ...flags }) {
      isHiding.push(tag === "details" && !("open" in flags) || "hidden" in flags);
      if (!/^(input|textarea)$/.test(tag) || type === "hidden" || isHiding.includes(true)) return;
      controls.push(/checkbox|radio/.test(type) ? `${name}=${value}` : flags.id ?? name!);
    },
    onclosetag: () => void isHiding.pop(),
  }).end(html.slice(html.indexOf("<main")));
  return controls;
}

const tilesOf = (html: string): string[] => unfolded(html).filter((name) => name.startsWith("kind="));
const textsOf = (links: [text: string, path: string][]): string[] => links.map(([text]) => text);
const KINDS = Object.keys(DESTINATION_KINDS);

Deno.test(
  "add endpoint: the URL is first, and other kinds are folded until one is chosen",
  withApi(async (api) => {
    const { add, operator, portal } = await setUp(api);
    for (const visitor of [operator, await portal("manage")]) {
      const { text } = await visitor.get(add);
      assert.deepEqual([unfolded(text)[0], tilesOf(text)], ["url", []]);
      assert.match(text, />Other destinations</);
      assert.deepEqual(tilesOf((await submit(visitor, add, { url: "no URL" })).text), []);
      const chosen = {
        slack: await visitor.get(`${add}?kind=slack`),
        sqs: await submit(visitor, add, { kind: "sqs" }),
      };
      for (const [kind, { text }] of Object.entries(chosen)) {
        assert.deepEqual([fieldsOf(text).kind, tilesOf(text).length], [kind, KINDS.length]);
      }
    }
  }),
);

Deno.test(
  "add endpoint: a portal with webhooks alone has no choice, and one without them begins with its kinds",
  withApi(async (api) => {
    const { add, call, portal } = await setUp(api), customer = await portal("manage");
    const cases = [
      { offered: ["webhook"], first: "url", tiles: [] },
      { offered: ["slack", "sqs"], first: "kind=slack", tiles: ["kind=slack", "kind=sqs"] },
      { offered: ["s3"], first: "kind=s3", tiles: ["kind=s3"] },
    ];
    for (const { offered, first, tiles } of cases) {
      await call("PUT", "/v1/portal-options", {
        disabled_kinds: KINDS.filter((kind) => !offered.includes(kind)),
      });
      const { text } = await customer.get(add);
      assert.deepEqual([unfolded(text)[0], tilesOf(text), fieldsOf(text).kind], [first, tiles, offered[0]]);
      assert.doesNotMatch(text, /Other destinations/);
    }
  }),
);

Deno.test(
  "settings: there are four tabs, and each page keeps its URL below one of them",
  withApi(async (api) => {
    const { operator, create, call } = await setUp(api);
    await call("PUT", "/v1/payload-versions", { versions: ["v1"] });
    const base = await create({ url: URL_OK });
    const pages: [path: string, tab: string, holds: string][] = [
      ["/settings", "General", 'name="url"'],
      ["/settings/events", "Events", 'name="filter"'],
      ["/settings/signing", "Secret", "Rotate secret…"],
      ["/settings/advanced", "Advanced", 'id="advanced-settings"'],
      ["/settings/delivery", "Advanced", 'name="timeout_seconds"'],
      ["/settings/request", "Advanced", 'name="headers"'],
      ["/settings/authentication", "Advanced", 'name="auth"'],
      ["/settings/certificates", "Advanced", 'name="ca"'],
      ["/settings/version", "Advanced", "This endpoint receives version"],
      ["/settings/transformation", "Advanced", 'name="code"'],
      ["/email-alerts", "Advanced", "Recipients"],
    ];
    for (const [i, [path, tab, holds]] of pages.entries()) {
      const { text } = await operator.get(base + path);
      assert.deepEqual(textsOf(tabsOf(text)), ["General", "Events", "Secret", "Advanced"], path);
      assert.equal(/"Endpoint settings">.*?aria-current="page">(\w+)/s.exec(text)![1], tab, path);
      assert.deepEqual([text.includes(holds), text.includes("All advanced settings")], [true, i > 3], path);
    }
    const listed = advancedOf((await operator.get(`${base}/settings/advanced`)).text);
    assert.deepEqual(listed.map(([, path]) => path), pages.slice(4).map(([path]) => path));
  }),
);

Deno.test(
  "settings: Advanced marks the pages on which the endpoint differs from the defaults",
  withApi(async (api) => {
    const { operator, create } = await setUp(api);
    const marked = async (settings: object): Promise<string[]> => {
      const { text } = await operator.get(`${await create({ url: URL_OK, ...settings })}/settings/advanced`);
      return text.split("<li>").filter((row) => row.includes(">Customized<")).map((row) =>
        /<b>([^<]*)/.exec(row)![1]!
      );
    };
    assert.deepEqual(await marked({}), []);
    assert.deepEqual(await marked({ timeout_seconds: 7, auth: { type: "bearer", token: "t" } }), [
      "Delivery",
      "Authentication",
    ]);
  }),
);

Deno.test(
  "settings: a tab with nothing for the kind or the visitor is absent",
  withApi(async (api) => {
    const { operator, create, call, portal } = await setUp(api);
    const slack = await create((await fixtureOf("slack")).given), base = await create({ url: URL_OK });
    assert.deepEqual(textsOf(tabsOf((await operator.get(`${slack}/settings`)).text)), [
      "General",
      "Events",
      "Advanced",
    ]);
    await call("PUT", "/v1/portal-options", { disabled_features: FEATURE_NAMES });
    const customer = await portal("manage");
    assert.deepEqual(textsOf(tabsOf((await customer.get(`${base}/settings`)).text)), [
      "General",
      "Events",
      "Secret",
    ]);
    assert.equal((await customer.get(`${base}/settings/advanced`)).location, `${base}/settings`);
  }),
);

Deno.test(
  "event types: a customer's built-in and unlisted types are folded, unless one is chosen or refused",
  withApi(async (api) => {
    const { add, operator, create, newest, portal } = await setUp(api), customer = await portal("manage");
    const BUILT_IN = "events=endpoint.failing";
    for (const events of [["*"], ["order.paid"], ["order.paid", "endpoint.failing"], ["endpoint.*"]]) {
      const path = `${await create({ url: URL_OK, events })}/settings/events`,
        { text } = await customer.get(path);
      assert.equal(unfolded(text).includes(BUILT_IN), events.at(-1)!.startsWith("endpoint."), events.join());
      assert.match(text, /More types.*>Built-in</s);
      assert.equal((await submit(customer, path)).status, 303);
      assert.deepEqual((await newest()).events, events);
    }
    const refused = await submit(customer, add, { url: URL_OK, events: "not!a!type" });
    assert.match(refused.text, /id="events-error"/);
    assert.ok(unfolded(refused.text).includes("custom_events"));
    assert.doesNotMatch((await operator.get(add)).text, /More types/);
  }),
);
