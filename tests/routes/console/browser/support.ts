/** A running console over an in-memory store with seeded data, and Chromium to look at it. */
import type { Browser, BrowserContext, Page } from "playwright-core";
import { Webhook } from "standardwebhooks";
import { createKey } from "../../../../actors/accounts/keys/api_keys.ts";
import type { Config } from "../../../../lib/settings/config.ts";
import { realClock, realIds, realNow, realRandom } from "../../../../lib/runtime/ports.ts";
import { permission } from "../../../../lib/store/rows/control.ts";
import { startServer } from "../../../../main.ts";
import type { Service } from "../../../../service/create_service.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { parseConfig } from "../../../../runtimes/deno/config.ts";
import { seed, type Seeded } from "../seed.ts";
import { PATIENCE_MS, within } from "../../../support/within.ts";
import { noNames } from "../../../support/no_names.ts";
import { HAS_CHROMIUM, launch } from "./chromium.ts";

export { HAS_CHROMIUM, launch, signIn } from "./chromium.ts";

const ARTIFACTS = new URL("../../../artifacts/", import.meta.url);

export interface Served {
  server: Service;
  origin: string;
  key: string;
  seeded: Seeded;
  /** Paths of the requests that the test's own receiver got. */
  received: string[];
  /** The same requests in full. */
  requests: { headers: Record<string, string>; body: string }[];
  /** The `webhook-id` of each request that it responded to with 2xx. */
  accepted: string[];
  receiver: string;
  /** What the receiver answers from now on. With `secret`, a request that does not verify gets 401. */
  answer: { status: number; body: string | null; secret?: string };
  /** Runs `work` while the service's monotonic clock stands still, so that no time budget runs out. */
  untimed(work: () => Promise<void>): Promise<void>;
  /** Moves both clocks of the service ahead. Its timers keep their times. */
  skipTime(ms: number): void;
  close(): Promise<void>;
}

async function serve(): Promise<Served> {
  const received: string[] = [], accepted: string[] = [], requests: Served["requests"] = [];
  const answer: Served["answer"] = { status: 204, body: null };
  const receiver = Deno.serve({ port: 0, hostname: "127.0.0.1", onListen: () => {} }, async (request) => {
    requests.push({ headers: Object.fromEntries(request.headers), body: await request.text() });
    received.push(new URL(request.url).pathname);
    try {
      const { body, headers } = requests.at(-1)!;
      if (answer.secret) new Webhook(answer.secret).verify(body, headers);
    } catch {
      return new Response(null, { status: 401 });
    }
    if (answer.status < 300) accepted.push(request.headers.get("webhook-id")!);
    return new Response(answer.body, { status: answer.status });
  });
  const target = `127.0.0.1:${receiver.addr.port}`;
  const secret = () => btoa(String.fromCharCode(...realRandom.bytes(32)));
  const config = parseConfig({
    PM_ENV: "test",
    PM_HOST: "127.0.0.1",
    PM_PORT: "0",
    PM_STORE: ":memory:",
    PM_LOG: "off",
    PM_SVIX_API: "on",
    PM_ALLOWED_TARGETS: target,
    PM_MASTER_KEY: secret(),
    PM_KEY_PEPPER: secret(),
    PM_HASH_KEY: secret(),
  }) as Config;
  let stoppedAt: number | null = null, skippedMs = 0;
  const server = await startServer(config, {
    host: {
      resolver: noNames,
      clock: () => (stoppedAt ?? realClock()) + skippedMs,
      now: () => realNow() + skippedMs,
    },
  });
  const { services } = server;
  const seeded = await seed(services);
  const { secret: key } = await createKey(
    {
      ...services,
      now: realNow,
      ids: realIds(),
      random: realRandom,
      pepper: services.config.keyPepper,
      mode: "test",
    },
    { name: "Operations", level: "platform", permissions: [...permission.options], expires_at: null },
    null,
  );
  return {
    server,
    origin: `http://127.0.0.1:${server.port}`,
    key,
    seeded,
    received,
    requests,
    accepted,
    receiver: `http://${target}`,
    answer,
    async untimed(work) {
      stoppedAt = realClock();
      await work().finally(() => stoppedAt = null);
    },
    skipTime: (ms) => void (skippedMs += ms),
    async close() {
      await within("the service stops", server.stop());
      await within("the receiver ends", receiver.shutdown());
    },
  };
}

/** The browser of this test file: each file has its own copy of this module. */
let shared: Promise<Browser> | undefined;

Deno.test.afterAll(async () => {
  await within("the browser closes", Promise.resolve(shared?.then((browser) => browser.close())));
});

/** A test with a service of its own. The tests of a file share one browser; their contexts end with each test. */
export function inBrowser(name: string, body: (browser: Browser, served: Served) => Promise<void>): void {
  Deno.test({
    name: !HAS_CHROMIUM
      ? `${name} (no Chromium: apt-get install chromium-headless-shell, or set CHROMIUM)`
      : name,
    ignore: !HAS_CHROMIUM,
    // Playwright keeps pipes and timers of its own until the process ends.
    sanitizeOps: false,
    sanitizeResources: false,
    async fn() {
      const browser = await (shared ??= launch()), served = await serve();
      try {
        await within(`all that the browser does for "${name}"`, body(browser, served), ALL_MS);
      } finally {
        const closing = Promise.all(browser.contexts().map((context) => context.close()));
        await within("the contexts close", closing).finally(() => served.close());
      }
    },
  });
}

/** A script that the browser evaluates has no deadline of its own. */
const ALL_MS = 10 * MINUTE_MS;

/** A page that says what it waited for in vain. */
export async function newPage(context: BrowserContext): Promise<Page> {
  const page = await context.newPage();
  page.setDefaultTimeout(PATIENCE_MS);
  return page;
}

/** With `SCREENSHOTS=1`, keeps a picture for people under `tests/artifacts/`. */
export async function shoot(page: Page, name: string): Promise<void> {
  if (Deno.env.get("SCREENSHOTS") !== "1") return;
  await page.screenshot({ path: new URL(`${name}.png`, ARTIFACTS).pathname, fullPage: true });
}
