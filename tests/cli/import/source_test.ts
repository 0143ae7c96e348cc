/** Reading from Svix: URLs, pages, retries, and servers that are not what they should be. */
import assert from "node:assert/strict";
import { serverUrlOf, SvixClient } from "../../../cli/import/source/client.ts";
import { listApplications } from "../../../cli/import/source/lists.ts";
import { MockSvix, svixFailure, TOKEN } from "./mock_svix.ts";
import { instantTimers } from "./support.ts";

const clientOf = (url: string, waits: number[] = [], token = TOKEN, timeoutMs = 30_000): SvixClient =>
  new SvixClient(serverUrlOf(url), token, { notice() {}, timers: instantTimers(waits), timeoutMs });

Deno.test("import source: every page is read, under any spelling of the URL", async () => {
  await using svix = new MockSvix();
  const ids = Array.from({ length: 501 }, () => svix.app(null).row.id);
  for (
    const [end, prefix] of [["", ""], ["/", ""], ["/api/v1/", ""], ["/svix/api/v1", "/svix"], [
      "/svix//",
      "/svix",
    ]]
  ) {
    svix.requests.length = 0;
    assert.deepEqual((await listApplications(clientOf(svix.url + end))).map(({ id }) => id), ids);
    assert.equal(svix.requests.length, 3);
    assert.ok(svix.requests.every((path) => path.startsWith(`${prefix}/api/v1/app?limit=250`)), end);
  }
});

Deno.test("import source: a URL or token that cannot be used is refused without being repeated", () => {
  for (
    const url of [
      "",
      "svix:8071",
      "ftp://example.com",
      "https://me:hidden@example.com",
      "https://example.com?hidden",
    ]
  ) {
    assert.throws(() => serverUrlOf(url), /^(?!.*hidden).*--url must/);
  }
  for (const token of ["", "hidden\nline", "hidden…"]) {
    assert.throws(() => clientOf("http://127.0.0.1", [], token), /^(?!.*hidden).*token must/);
  }
});

Deno.test("import source: a token may be quoted, or be the line that Svix's server prints", async () => {
  await using svix = new MockSvix();
  for (const token of [`Bearer ${TOKEN}\n`, `"${TOKEN}"`, `Token (Bearer): ${TOKEN}\r\n`]) {
    assert.deepEqual(await listApplications(clientOf(svix.url, [], token)), [], token);
  }
});

Deno.test("import source: retries are bounded, and each wrong response has its own message", async () => {
  await using svix = new MockSvix();
  await using elsewhere = new MockSvix();
  const page = (iterator: string | null, data: object[] = []) =>
    Response.json({ data, iterator, done: false });
  const cases: [respond: () => Response, message: RegExp, waits: number[], requests?: number][] = [
    [() => svixFailure(500), /status 500/, [1, 2, 4]],
    [() => svixFailure(429, { "retry-after": "3" }), /status 429/, [3, 3, 3, 3, 3, 3, 3]],
    [() => svixFailure(429, { "retry-after": "3600" }), /status 429/, []],
    [() => svixFailure(401), /does not accept the token/, []],
    [() => svixFailure(403), /not that of one application/, []],
    [() => new Response(null, { status: 404 }), /\(404\) is not one of Svix's API/, []],
    [() => new Response(`<html>${TOKEN}</html>`), /\(200\) is not one of Svix's API/, []],
    [() => Response.json({ data: [] }), /is not one of Svix's API/, []],
    [() => Response.redirect(`${elsewhere.url}/api/v1/app`, 307), /redirects \(307\)/, []],
    [() => page("same", [{ id: "app_1" }]), /never ends/, [], 2],
    [() => page(null), /never ends/, []],
    [() => page(String(svix.requests.length)), /never ends/, [], 20],
  ];
  for (const [respond, message, seconds, requests = seconds.length + 1] of cases) {
    const waits: number[] = [];
    svix.requests.length = 0;
    svix.intercept = respond;
    const error = await listApplications(clientOf(svix.url, waits)).then(() => null, (error) => error);
    assert.match(`${error?.message} ${error?.fix}`, message);
    assert.ok(!error.message.includes(TOKEN));
    assert.deepEqual(
      [waits, svix.requests.length],
      [seconds.map((s) => s * 1_000), requests],
      String(message),
    );
  }
  assert.deepEqual(elsewhere.requests, []);
});

Deno.test("import source: a passing fault is waited out, a silent server times out, and one that stays down ends the import", async () => {
  await using svix = new MockSvix();
  svix.app("acme");
  const faults = [429, 503];
  svix.intercept = () => faults.length > 0 ? svixFailure(faults.shift()!) : undefined;
  assert.equal((await listApplications(clientOf(svix.url))).length, 1);

  svix.intercept = () => svixFailure(502);
  const client = clientOf(svix.url), codes: string[] = [];
  for (let i = 0; i < 5; i++) await client.get("/app").catch(({ code }) => codes.push(code));
  assert.deepEqual(codes, [...Array(4).fill("svix_unavailable"), "svix_down"]);

  const end = Promise.withResolvers<void>();
  svix.intercept = () => end.promise.then(() => svixFailure(500));
  await assert.rejects(listApplications(clientOf(svix.url, [], TOKEN, 10)), /no response in 0.01 s/).finally(
    end.resolve,
  );
});
