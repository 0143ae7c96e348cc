/** The order of the rooms holds, by the module graph of `deno info`. Its lint rules are tested here, too. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import plugin from "../tools/lint/layers.ts";
import { ACCOUNTS_LAYERS, DELIVERY_LAYERS } from "./folder_layers.ts";
import { runProgram } from "./support/within.ts";

const ROOT = new URL("../", import.meta.url);
/** The top of `lib/` and its folders of pure code. */
const PURE_LIB =
  /^lib\/([^/]+|(events|failures|filter|json|json_schema|retries|search|signing|sources|svix|text|x509)\/[\w/]+)\.ts$/;
/** From the inside out: a file may import from its own room and from those before it. */
const ROOMS: [name: string, files: RegExp][] = [
  ["lib", PURE_LIB],
  ["lib/runtime", /^lib\/runtime\//],
  ["lib/listen", /^lib\/listen\//],
  ["lib/postgres", /^lib\/postgres\//],
  ["lib/store", /^lib\/store\//],
  ["lib/settings", /^lib\/settings\//],
  ["lib/http", /^lib\/http\//],
  ["lib/oidc", /^lib\/oidc\//],
  ["lib/destinations", /^lib\/destinations\//],
  ["actors/core", /^actors\/core\//],
  ["actors/audit", /^actors\/audit\//],
  ["actors/event_types", /^actors\/event_types\//],
  ["actors/outbox", /^actors\/outbox\//],
  ...DELIVERY_LAYERS,
  ["actors/clock", /^actors\/clock\//],
  ...ACCOUNTS_LAYERS,
  ["actors/transfer", /^actors\/transfer\//],
  ["actors/alerts", /^actors\/alerts\//],
  ["actors/search", /^actors\/search\//],
  ["actors/ingest", /^actors\/ingest\//],
  ["actors/incidents", /^actors\/incidents\//],
  ["actors/idempotency", /^actors\/idempotency\//],
  ["actors/doctor", /^actors\/doctor\//],
  ["kinds of owners", /^actors\/(?!promotion\/)[^/]+\//], // every further folder
  ["actors", /^actors\/[^/]+$/],
  ["actors/promotion", /^actors\/promotion\//],
  ["migrations", /^migrations\//],
  ["clients", /^clients\//], // packages, as text
  ["routes/server", /^routes\/server\//],
  ["routes/api", /^routes\/api\//],
  ["routes/mail", /^routes\/mail\//],
  ["routes/svix", /^routes\/svix\//],
  ["routes/docs", /^routes\/docs\//],
  ["routes/console", /^routes\/console\//],
  ["routes/status", /^routes\/status\//],
  ["routes/transfer", /^routes\/transfer\//],
  ["routes/packages", /^routes\/packages\//],
  ["routes", /^routes\/[^/]+$/],
  ["service", /^service\//],
  ["runtimes/shared", /^runtimes\/shared\//],
  ["cli", /^cli\//],
  ["hosts", /^runtimes\/[^/]+\//], // every further folder
  ["main.ts", /^main\.ts$/],
];
/** Code without any effect: small things that everybody uses. */
const PURE = new RegExp(`${PURE_LIB.source}|^lib/http/ssrf/\\w+\\.ts$`);
/** What pure code may import beside its own: no effect among it. */
const PURE_IMPORTS =
  /^(npm:\/?(zod|ulid|date-fns|fastest-levenshtein|ipaddr\.js|postal-mime|re2js|@eslint-community\/regexpp|fflate|lru-cache)@|node:(crypto|buffer)$)/;

interface Dependency {
  specifier: string;
  code?: { specifier?: string; error?: string };
  type?: { specifier?: string };
}
interface Graph {
  modules: { specifier: string; error?: string; dependencies?: Dependency[] }[];
}

async function sourceFiles(): Promise<string[]> {
  const found: string[] = [];
  const walk = async (dir: string): Promise<void> => {
    for await (const entry of Deno.readDir(new URL(dir, ROOT))) {
      if (entry.isDirectory) await walk(`${dir}${entry.name}/`);
      else if (/\.tsx?$/.test(entry.name)) found.push(dir + entry.name);
    }
  };
  for (const dir of ["lib/", "actors/", "routes/", "migrations/", "service/", "cli/", "runtimes/"]) {
    await walk(dir);
  }
  if (await Deno.stat(new URL("main.ts", ROOT)).catch(() => null)) found.push("main.ts");
  return found.sort();
}

/** One graph of every source file: `deno info` over a module that imports them all. */
async function graph(): Promise<Map<string, { code: string[]; all: string[] }>> {
  const dir = await Deno.makeTempDir();
  try {
    const files = await sourceFiles();
    const all = files.map((file) => `import ${JSON.stringify(new URL(file, ROOT).href)};\n`)
      .join("");
    await Deno.writeTextFile(`${dir}/all.ts`, all);
    const args = ["info", "--json", "--config", fileURLToPath(new URL("deno.json", ROOT)), `${dir}/all.ts`];
    const { code, stdout, stderr } = await runProgram(Deno.execPath(), args, { cwd: fileURLToPath(ROOT) });
    assert.equal(code, 0, stderr);
    const { modules } = JSON.parse(stdout) as Graph;
    const found = new Map(
      modules.filter((m) => m.specifier.startsWith(ROOT.href) && /\.tsx?$/.test(m.specifier)).map((m) => {
        const code = (m.dependencies ?? []).flatMap((d) => d.code?.specifier ?? []);
        const types = (m.dependencies ?? []).flatMap((d) => d.type?.specifier ?? []);
        return [inside(m.specifier), { code: code.map(inside), all: [...code, ...types].map(inside) }];
      }),
    );
    for (const file of files) assert.ok(found.has(file), `${file} is not in the graph`);
    return found;
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

let cachedGraph: ReturnType<typeof graph> | undefined;

const inside = (url: string): string => url.startsWith(ROOT.href) ? url.slice(ROOT.href.length) : url;
const hostOf = (file: string): string | null => /^runtimes\/(?!shared\/)([^/]+)\//.exec(file)?.[1] ?? null;
const roomOf = (file: string): number => ROOMS.findIndex(([, files]) => files.test(file));

Deno.test("layers: imports point one way, from room to room", async () => {
  const wrong: string[] = [];
  for (const [file, { all, code }] of await (cachedGraph ??= graph())) {
    const room = roomOf(file);
    assert.notEqual(room, -1, `${file} is in no room`);
    for (const target of all) {
      const outside =
        /^(npm:|node:|https?:|jsr:)|\.json$|^docs\/([\w/-]+\.md|images\/.+)$|^(CHANGELOG\.md|LICENSE)$/.test(
          target,
        ); // imported as text or bytes
      if (!outside && (roomOf(target) > room || roomOf(target) === -1)) {
        wrong.push(`${file} imports ${target}`);
      }
      if (hostOf(target) !== null && hostOf(file) !== null && hostOf(target) !== hostOf(file)) {
        wrong.push(`${file} imports ${target}, of another host`);
      }
    }
    for (const target of code) {
      if (/^(https?:|jsr:)/.test(target)) wrong.push(`${file} imports ${target}`);
      if (PURE.test(file) && /^(npm:|node:)/.test(target) && !PURE_IMPORTS.test(target)) {
        wrong.push(`${file} is pure and imports ${target}`);
      }
    }
  }
  assert.deepEqual(wrong, []);
});

Deno.test("layers: no file needs itself to load", async () => {
  const modules = await (cachedGraph ??= graph());
  const done = new Set<string>();
  const visit = (file: string, path: string[]): void => {
    const seen = path.indexOf(file);
    assert.equal(seen, -1, `a cycle: ${[...path.slice(seen), file].join(" -> ")}`);
    if (done.has(file)) return;
    for (const target of modules.get(file)?.code ?? []) visit(target, [...path, file]);
    done.add(file);
  };
  for (const file of modules.keys()) visit(file, []);
});

// The kinds import text and a package of their own, which an application's configuration need not allow.
Deno.test("layers: the library for applications reaches no destination kind", async () => {
  const args = ["info", "--json", fileURLToPath(new URL("mod.ts", ROOT))];
  const { stdout } = await runProgram(Deno.execPath(), args, { cwd: fileURLToPath(ROOT) });
  const reached = (JSON.parse(stdout) as Graph).modules.map(({ specifier }) => inside(specifier));
  assert.ok(reached.includes("runtimes/deno/library/outbox.ts"));
  assert.deepEqual(reached.filter((file) => file.startsWith("lib/destinations/")), []);
});

Deno.test("layers: no source file stands beside a folder of its own name", async () => {
  const beside: string[] = [];
  for (const file of await sourceFiles()) {
    const namesake = await Deno.stat(new URL(file.replace(/\.tsx?$/, ""), ROOT)).catch(() => null);
    if (namesake?.isDirectory) beside.push(file);
  }
  assert.deepEqual(beside, []);
});

const findings = (file: string, source: string): string[] =>
  Deno.lint.runPlugin(plugin, file, source).map((d) => d.id.replace("layers/", ""));
/** What the rules of effects and keys find. */
const lint = (file: string, source: string): string[] =>
  findings(file, source).filter((rule) => rule !== "runtime");
const bindsToRuntime = (file: string, source: string): boolean => findings(file, source).includes("runtime");

Deno.test("lint layers: above the host no API of a runtime is used, not even as a type", () => {
  const refused = [
    "Deno.exit(1)",
    "error instanceof Deno.errors.NotFound",
    "let kv: Deno.Kv",
    "type Resolve = typeof Deno.resolveDns",
    "interface Socket extends Deno.Conn {}",
    "Deno['env']",
    "const { env } = Deno",
    "(Deno as unknown as Internals).core",
    "globalThis.Deno.pid",
    "globalThis['Deno']",
    "globalThis[`Deno`]",
    "const { Deno: runtime } = globalThis",
    "Symbol.for('Deno.customInspect')",
    "new Worker(url)",
    "process.env.HOME",
    "import vm from 'node:vm'",
    "import { serialize } from 'node:v8'",
    "import type { Socket } from 'node:net'",
    "import type { Agent } from 'undici'",
    "await import('node:fs')",
    "export { readFile } from 'node:fs/promises'",
    "export * from 'cloudflare:sockets'",
  ];
  const above = ["actors/x.ts", "routes/api/x.tsx", "lib/tools/x.ts", "migrations/x.ts", "service/x.ts"];
  const free = ["runtimes/deno/x.ts", "main.ts", "tests/lib/x_test.ts"];
  for (const source of refused) {
    for (const file of [...above, fileURLToPath(new URL("lib/x.ts", ROOT))]) {
      assert.ok(bindsToRuntime(file, source), `${file}: ${source}`);
    }
    for (const file of free) assert.ok(!bindsToRuntime(file, source), `${file}: ${source}`);
  }
  const fine = [
    "import { Buffer } from 'node:buffer'",
    "import { gzip } from 'node:zlib'",
    "const help = 'Deno Deploy backs it up.'",
    "host.process.end(0)",
    "export const a = 1",
  ];
  for (const source of fine) assert.ok(!bindsToRuntime("lib/x.ts", source), source);
});

Deno.test("lint layers: the clock, randomness, timers and the network are refused outside the ports", () => {
  const refused = [
    "Date.now()",
    "const f = Date.now",
    "new Date()",
    "new Date",
    "Date()",
    "Math.random()",
    "performance.now()",
    "crypto.getRandomValues(new Uint8Array(1))",
    "globalThis.crypto.randomUUID()",
    "setTimeout(f, 1)",
    "setInterval(f, 1)",
    "globalThis.setTimeout(f, 1)",
    "AbortSignal.timeout(5)",
    "fetch('https://example.com')",
    "globalThis.fetch",
    "new WebSocket('wss://example.com')",
    "Deno.connect({ port: 1 })",
    "Deno.resolveDns('example.com', 'A')",
    "import { randomBytes } from 'node:crypto'",
    "import { request } from 'node:https'",
    "import { Agent } from 'undici'",
    "import { setTimeout as wait } from 'node:timers/promises'",
  ];
  for (const source of refused) {
    assert.deepEqual(lint("actors/x.ts", source), ["effects"], source);
    assert.deepEqual(lint("lib/runtime/ports.ts", source), [], source);
    assert.deepEqual(lint("tests/x_test.ts", source), [], source);
    assert.deepEqual(lint("service/x.ts", source), ["effects"], source);
  }
});

Deno.test("lint layers: what takes a port, or is pure, is fine; dialling is for the hosts", () => {
  const fine = [
    "new Date(now)",
    "d.now()",
    "app.fetch(request)",
    "timers.after(5, f)",
    "random.bytes(3)",
    "import { createHmac, hash } from 'node:crypto'",
    "import type { Agent } from 'undici'",
    "queueMicrotask(f)",
    "x.Date.parse('1')",
  ];
  for (const source of fine) assert.deepEqual(lint("actors/x.ts", source), [], source);
  for (const file of ["runtimes/shared/dialer/dialer.ts", "runtimes/deno/resolver.ts"]) {
    assert.deepEqual(lint(file, "import { Agent } from 'undici'; Deno.resolveDns('a', 'A')"), [], file);
    assert.deepEqual(lint(file, "Date.now()"), ["effects"], file);
  }
});

Deno.test("lint layers: keys of the store are built in lib/store/rows/ alone", () => {
  const refused = [
    "kv.get(['ev', id])",
    "kv.atomic().set(['ev', id], 1)",
    "tx.delete([...prefix, id])",
    "kv.getMany([['a'], ['b']])",
    "kv.list({ prefix: ['ev'] })",
    "const w = { op: 'set', key: ['ev', id], value: 1 }",
    "kv.list({ start: [...keys.events(), a], end: keys.event(b) })",
  ];
  for (const source of refused) {
    assert.ok(lint("actors/x.ts", source).includes("keys"), source);
    assert.deepEqual(lint("lib/store/rows/events.ts", source), [], source);
    assert.deepEqual(lint("tests/x_test.ts", source), [], source);
  }
  const fine = [
    "kv.get(keys.event(id))",
    "kv.list({ prefix: keys.events() })",
    "map.set(id, [1])",
    "x({ key: [] })",
  ];
  for (const source of fine) assert.deepEqual(lint("actors/x.ts", source), [], source);
});

Deno.test("lint layers: routes reach the store through actors, as the console does", () => {
  const refused = [
    "import { tenantKeys } from '../../lib/store/rows/tenants.ts'",
    "import { type TenantRow, tenantKeys as k } from '../../lib/store/rows/tenants.ts'",
    "import * as rows from '../../lib/store/rows/tenants.ts'",
    "import { getAll, type Kv } from '../../lib/store/kv.ts'",
    "import { within } from '../../lib/store/key.ts'",
    "import { listRows } from '../../lib/store/listing.ts'",
    "kv.get(stateKey(owner, 'identity'))",
    "ctx.services.kv.list({ prefix })",
    "services['x'].committer.commit(unit)",
    "owners.run(owner, (tx) => tx.set(key, 1))",
  ];
  for (const source of refused) {
    for (
      const file of [
        "routes/api/x.ts",
        "routes/server/x.ts",
        "routes/svix/a/x.ts",
        "routes/console/x.tsx",
        "routes/x.ts",
      ]
    ) {
      assert.deepEqual(findings(file, source), ["store"], `${file}: ${source}`);
    }
    for (const file of ["service/x.ts", "actors/x.ts"]) {
      assert.deepEqual(findings(file, source), [], `${file}: ${source}`);
    }
  }
  const fine = [
    "import { permission, type KeyRow } from '../../lib/store/rows/control.ts'",
    "import type { Kv } from '../../lib/store/kv.ts'",
    "import { listScanned } from '../../lib/store/listing.ts'",
    "import { listKeys } from '../../actors/accounts/tenants/lists.ts'",
    "tenantOf(services.kv, id)",
  ];
  for (const source of fine) assert.deepEqual(findings("routes/api/x.ts", source), [], source);
});

Deno.test("lint layers: only the server and the console take all services", () => {
  const source = "import type { Services } from '../server/services.ts'";
  for (const file of ["routes/api/x.ts", "routes/mail/x.ts", "routes/svix/a/x.ts", "routes/docs/x.tsx"]) {
    assert.deepEqual(findings(file, source), ["needs"], file);
    assert.deepEqual(findings(file, source.replace("Services", "RouteConfig")), [], file);
  }
  for (const file of ["routes/server/x.ts", "routes/console/x.tsx", "routes/app.ts", "service/x.ts"]) {
    assert.deepEqual(findings(file, source), [], file);
  }
});
