/**
 * Isolation for every row of `/api/v1`: an application's token reaches its own application on the listed rows, and
 * nothing else. What is out of reach is like what is missing, and a refusal changes nothing.
 */
import assert from "node:assert/strict";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import { consoleRows } from "../../../../routes/console/rows.ts";
import type { Route } from "../../../../routes/server/table.ts";
import { svixRoutes } from "../../../../routes/svix/all.ts";
import { eventually } from "../../../support/within.ts";
import { APP, ENDPOINT, MSG, svixRequest } from "../../svix/support/requests.ts";
import { type Answer, type Api, refused, sameBytes, withApi, world } from "../../api/support.ts";
import { type Good, nameOf } from "../../api/things.ts";
import {
  type Application,
  createApplication,
  type Names,
  SVIX_ON,
  TOKEN_KINDS,
} from "./svix_applications.ts";
import { rowsOf, withWatchedApi } from "./watched_api.ts";

const LOGOUT = "POST /api/v1/auth/logout";
/** The rows that every token may call. A row that is in neither list must refuse tokens. */
const READING = [
  ...["", "/endpoint", "/msg", "/attempt/endpoint/{endpoint_id}", "/attempt/msg/{msg_id}"].map((rest) =>
    APP + rest
  ),
  ...["", "/headers", "/stats", "/msg"].map((rest) => ENDPOINT + rest),
  ...["", "/endpoint", "/attempt", "/attempt/{attempt_id}", "/endpoint/{endpoint_id}/attempt"].map((rest) =>
    MSG + rest
  ),
  ...["/event-type", "/event-type/{name}", "/health", "/health/ping"].map((rest) => `/api/v1${rest}`),
].map((path) => `GET ${path}`);
/** The further rows of a token that is not read-only. */
const MANAGING = [
  `POST ${APP}/endpoint`,
  ...["PUT", "PATCH", "DELETE"].map((method) => `${method} ${ENDPOINT}`),
  ...["PUT", "PATCH"].map((method) => `${method} ${ENDPOINT}/headers`),
  `GET ${ENDPOINT}/secret`,
  ...["secret/rotate", "send-example", "recover"].map((rest) => `POST ${ENDPOINT}/${rest}`),
  `POST ${MSG}/endpoint/{endpoint_id}/resend`,
];

/** In an order in which no row removes what a later one names. */
const ROWS = svixRoutes.toSorted((a, b) => rankOf(a) - rankOf(b));

function rankOf(row: Route): number {
  if (nameOf(row) === LOGOUT) return 2_000;
  return row.method === "DELETE" ? 1_000 - row.path.length : row.method === "GET" ? 0 : 1;
}

const requestOf = (api: Api, row: Route, names: Names): Good =>
  svixRequest(
    row,
    "attempt_id" in row.params ? { ...names, msg_id: names.attempted_msg_id } : names,
    api.now,
  );

const ask = (api: Api, { method, path, body }: Good, key?: string, headers = {}): Promise<Answer> =>
  api.call(method, path, { ...key && { key }, body, headers });

/** A name of the same form that nothing has. */
const missingOf = (name: string): string => name.replace(/.{4}$/, "7777");
const missingNames = (names: Names): Names =>
  Object.fromEntries(Object.entries(names).map(([param, name]) => [param, missingOf(name)]));

/** Asserts that the requests of `work` write nothing. */
async function unchanged(api: Api, what: string, work: () => Promise<void>): Promise<void> {
  await api.idle();
  const before = await rowsOf(api);
  await work();
  await api.idle();
  assert.equal(await rowsOf(api), before, `${what} has an effect`);
}

/** A recovery goes on by itself, and writes meanwhile. */
const recoveriesEnded = (api: Api): Promise<unknown> =>
  eventually(
    "recoveries end",
    async () => (await api.kv.list({ prefix: recoveryKeys.allRunning() }).next()).done,
  );

function assertHides(answer: Answer, { marker, forms: [names], secrets }: Application, what: string): void {
  const ulids = Object.values(names).map((name) => name.slice(-26));
  for (const text of [marker, ...ulids, ...secrets]) {
    assert.ok(!answer.text.includes(text), `${what} shows ${text}`);
  }
}

/** Two applications, whose tokens were used once: a key's first use is recorded. */
const withTwo = (test: (api: Api, own: Application, other: Application, platform: string) => Promise<void>) =>
  withWatchedApi(async (api) => {
    const { secret } = await api.key();
    const own = await createApplication(api, secret, "ourselves");
    const other = await createApplication(api, secret, "neighbours");
    for (const key of Object.values(own.tokens)) await api.call("GET", "/api/v1/event-type", { key });
    await test(api, own, other, secret);
  }, SVIX_ON);

Deno.test(
  "isolation: a platform key may call every row of /api/v1, and a token exactly the listed ones",
  withWatchedApi(async (api) => {
    const { secret: platform } = await api.key();
    const open = {
      managing: [...READING, ...MANAGING, LOGOUT],
      "read-only": [...READING, LOGOUT],
      HS256: [...READING, ...MANAGING],
      platform: ROWS.map(nameOf).filter((name) => name !== LOGOUT),
    };
    for (const who of [...TOKEN_KINDS, "platform"] as const) {
      const app = await createApplication(api, platform, `of${who.toLowerCase().replace(/[^a-z]/g, "")}`);
      const key = who === "platform" ? platform : app.tokens[who], answered: string[] = [];
      // A platform key does not see an application's own event types.
      const names = { ...app.forms[0], ...who === "platform" && { name: "order.known" } };
      if (who === "platform") {
        await api.call("PUT", "/api/v1/event-type/order.known", { key, body: { description: "" } });
      }
      await api.call("GET", "/api/v1/event-type", { key });
      // Refusals come first: a success may leave work in the background.
      const { true: allowed = [], false: others = [] } = Object.groupBy(
        ROWS,
        (row) => `${open[who].includes(nameOf(row))}`,
      );
      for (const row of [...others, ...allowed]) {
        const what = `${nameOf(row)} for ${who}`, isOpen = allowed.includes(row);
        const call = async (): Promise<void> => {
          const answer = await ask(api, requestOf(api, row, names), key);
          assert.ok(
            isOpen ? answer.status < 300 : answer.status === 403,
            `${what}: ${answer.status} ${answer.text}`,
          );
          if (isOpen) answered.push(nameOf(row));
          if (who === "read-only") {
            assert.ok(!app.secrets.some((secret) => answer.text.includes(secret)), what);
          }
        };
        const mayWrite = isOpen && (who !== "read-only" || nameOf(row) === LOGOUT);
        await (mayWrite ? call() : unchanged(api, what, call));
        if (isOpen && row.path.endsWith("/recover")) await recoveriesEnded(api);
      }
      assert.deepEqual(answered.sort(), open[who].toSorted());
    }
  }, SVIX_ON),
);

Deno.test(
  "isolation: on every row of /api/v1 another application is like a missing one, by each form of its name",
  withTwo(async (api, own, other) => {
    const keys = await world(api);
    const callers = { ...own.tokens, tenant: keys.loneKey, identity: keys.identityKey, partner: keys.q.key };
    for (const [who, key] of Object.entries(callers)) {
      await api.call("GET", "/api/v1/event-type", { key });
      for (const row of ROWS.filter(({ permission }) => permission !== "public")) {
        const what = `${nameOf(row)} for ${who}`;
        if (Object.keys(row.params).length === 0) {
          if (row.method === "GET") assertHides(await ask(api, requestOf(api, row, {}), key), other, what);
          continue;
        }
        // A key may create a type, and a partner an application, under a name that another has.
        const creates = row.method === "PUT" && who === "partner" && "app_id" in row.params;
        if (row.method === "PUT" && "name" in row.params && !(who in own.tokens)) continue;
        const forms = creates
          ? other.forms.slice(0, 2)
          : who in own.tokens
          ? other.forms
          : other.forms.slice(2);
        await unchanged(api, what, async () => {
          for (const names of forms) {
            const out = await ask(api, requestOf(api, row, names), key);
            const none = await ask(api, requestOf(api, row, missingNames(names)), key);
            assert.ok([403, 404].includes(out.status), `${what}: ${out.status} ${out.text}`);
            assert.deepEqual([out.status, out.text], [none.status, none.text], what);
          }
        });
      }
    }
    await unchanged(api, "a request without a key", async () => {
      for (const row of ROWS.filter(({ permission }) => permission !== "public")) {
        api.now += 60_000; // room in the limit for unknown callers
        assert.equal((await ask(api, requestOf(api, row, other.forms[0]))).status, 401, nameOf(row));
      }
    });
  }),
);

Deno.test(
  "isolation: under its own application, another's endpoint, message or attempt is like a missing one",
  withTwo(async (api, own, other, platform) => {
    let compared = 0;
    for (const row of ROWS.filter((row) => "tenant_id" in row.params && nameOf(row) !== `PUT ${ENDPOINT}`)) {
      const inner = Object.keys(row.params).filter((param) => param !== "tenant_id");
      // One parameter at a time, and all at once.
      for (
        const params of inner.length > 1
          ? [...inner.map((param) => [param]), inner]
          : inner.map((one) => [one])
      ) {
        const taken = params.includes("msg_id") ? [...params, "attempted_msg_id"] : params;
        const mixed = (names: Names): Good =>
          requestOf(api, row, {
            ...own.forms[0],
            ...Object.fromEntries(taken.map((one) => [one, names[one]!])),
          });
        const what = `${nameOf(row)} with another's ${params}`;
        await unchanged(api, what, async () => {
          for (const [i, names] of other.forms.entries()) {
            for (const key of [own.tokens[i % 2 ? "HS256" : "managing"], platform]) {
              const out = await ask(api, mixed(names), key),
                none = await ask(api, mixed(missingNames(names)), key);
              assert.ok(out.status === 404 || out.status === 403 && key !== platform, `${what}: ${out.text}`);
              assert.deepEqual([out.status, out.text], [none.status, none.text], what);
              compared++;
            }
          }
        });
      }
    }
    assert.ok(compared > 200, `${compared} compared`);
  }),
);

Deno.test(
  "isolation: another application's names in a query, a PUT or an idempotency key show and change nothing of it",
  withTwo(async (api, own, other, platform) => {
    const key = own.tokens.managing, foreign = new Set(other.forms.flatMap(Object.values));
    for (const row of ROWS.filter((row) => READING.includes(nameOf(row)))) {
      const good = requestOf(api, row, own.forms[0]);
      for (const param of ["iterator", "endpoint_id"].filter((param) => param in row.query)) {
        for (
          const value of [...foreign].flatMap((name) => param === "iterator" ? [name, `-${name}`] : [name])
        ) {
          const answer = await ask(api, { ...good, path: `${good.path}?${param}=${value}` }, key);
          assert.ok(answer.status < 500, answer.text);
          assertHides(answer, other, `${nameOf(row)}?${param}=${value}`);
        }
      }
    }

    const rowNamed = (name: string): Route => ROWS.find((row) => nameOf(row) === name)!;
    const create = requestOf(api, rowNamed(`POST ${APP}/endpoint`), other.forms[2]),
      once = { "idempotency-key": "k" };
    for (const kind of ["managing", "HS256"] as const) {
      assert.equal((await ask(api, create, other.tokens[kind], once)).status, 201);
      assert.equal((await ask(api, create, own.tokens[kind], once)).status, 404, kind);
    }
    const ownCreate = requestOf(api, rowNamed(`POST ${APP}/endpoint`), own.forms[2]);
    assert.equal((await ask(api, ownCreate, key, once)).status, 201);
    assert.equal((await ask(api, ownCreate, own.tokens["read-only"], once)).status, 403);

    const listed = async () =>
      (await api.call("GET", `/api/v1/app/${other.marker}/endpoint`, { key: platform })).text;
    const before = await listed();
    for (const { endpoint_id } of other.forms) {
      const put = requestOf(api, rowNamed(`PUT ${ENDPOINT}`), {
        tenant_id: own.marker,
        endpoint_id: endpoint_id!,
      });
      assert.equal((await ask(api, put, key)).status, 201, "a new endpoint of its own");
    }
    assert.equal(await listed(), before);
  }),
);

Deno.test(
  "isolation: an application's token is no key on /v1, /metrics or the console",
  withTwo(async (api, own) => {
    const { tenant_id, endpoint_id: webhook_id } = own.forms[1];
    const ids: Record<string, string | undefined> = { tenant_id, webhook_id, scope: tenant_id };
    const pathOf = ({ path }: { path: string }): string =>
      path.replace(/\{(\w+)\}/g, (_, name) => ids[name] ?? "x");
    const rows = api.rows.filter(({ dialect, permission }) => !dialect && permission !== "public");
    assert.ok(rows.some(({ path }) => path === "/metrics"));
    await unchanged(api, "a token outside /api/v1", async () => {
      for (const key of Object.values(own.tokens)) {
        for (const row of rows) {
          api.now += 60_000; // room in the limit for unknown callers
          refused(await api.call(row.method, pathOf(row), { key }), 401, "unauthenticated");
        }
        for (const row of consoleRows.filter(({ method }) => method === "GET")) {
          const [withToken, without] = [
            await api.call("GET", pathOf(row), { key }),
            await api.call("GET", pathOf(row)),
          ];
          assert.ok(withToken.status >= 300 && withToken.status === without.status, row.path);
        }
        for (const path of ["/console/sign-in", "/console/portal"]) {
          const { status, headers } = await api.call("POST", path, {
            body: `key=${key}&token=${key}`,
            headers: {
              "content-type": "application/x-www-form-urlencoded",
              origin: "http://api.pylota.dev",
              "sec-fetch-site": "same-origin",
            },
          });
          assert.deepEqual([status >= 400, headers.get("set-cookie")], [true, null], path);
        }
      }
    });
  }),
);

Deno.test(
  "isolation: with PM_SVIX_API off, each of its paths is like any unknown one",
  withApi(async (api) => {
    const { secret: key } = await api.key(), headers = { origin: "https://app.example.com" };
    await api.call("PUT", "/v1/tenants/x", { key, body: { name: "x" } });
    for (const row of [...ROWS, { method: "GET", path: "/api/v1/stream" }]) {
      for (const method of [row.method, "OPTIONS"]) {
        const answer = await api.call(method, row.path.replace(/\{\w+\}/g, "x"), { key, headers });
        const unknown = await api.call(method, "/nothing", { key, headers });
        refused(answer, 404, "route_not_found");
        assert.equal(sameBytes(answer), sameBytes(unknown));
        assert.deepEqual([...answer.headers.keys()], [...unknown.headers.keys()]);
      }
    }
  }),
);
