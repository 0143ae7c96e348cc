/** Runs `pylota-webhooks dev --json`, isolated from the developer's own settings, and reads its lines. */
import { jsonOf, kindOf } from "../json.js";
import { warnOnce } from "../warnings.js";

const COMMAND = "pylota-webhooks";
/** `NODE_OPTIONS` may hold the test runner's loaders, which would load a `.env` or instrument the service. */
const NOT_INHERITED = /^\uFEFF?(PM_|PYLOTA_|OTEL_|DENO_KV_|DENO_DEPLOY|NODE_OPTIONS$)/i;
const SETTINGS = {
  PM_ENV: "test",
  PM_PORT: "0",
  PM_LOG: "warn",
  PM_REQUESTS_PER_MINUTE: "0",
  PM_TENANT_REQUESTS_PER_MINUTE: "0",
};
const KEPT_LOG_CHARS = 4_000;
const STOP_MS = 2_000;

/** Taken now, because a test may install fake timers later. */
const { setTimeout, clearTimeout } = globalThis;

/**
 * @param {Promise<unknown>} promise
 * @param {number} ms
 * @returns the promise's value, or undefined after `ms`
 */
export function within(promise, ms) {
  let timer;
  const late = new Promise((resolve) => timer = setTimeout(resolve, Math.min(ms, 2 ** 31 - 1)));
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}

/** Node's modules are loaded only for a service, so the rest of the kit also runs in browsers and workers. */
export const nodeModule = (name) => globalThis.process.getBuiltinModule(`node:${name}`);

/**
 * @param options the `ServiceOptions` of `testing.d.ts`
 * @param {(line: object) => void} onWebhook
 * @returns {Promise<{ url: string, key: string, ended: Promise<unknown>, log(): string, stop(): Promise<void> }>}
 */
export async function startDev({ types, ...options }, onWebhook) {
  const [fs, os, path, url] = ["fs", "os", "path", "url"].map(nodeModule);
  const file = kindOf(types) === "URL" ? url.fileURLToPath(types.href) : types;
  if (file === undefined) return await run([], options, onWebhook);
  if (typeof file === "string") return await run(["--types", path.resolve(file)], options, onWebhook);
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "pylota-")), written = path.join(folder, "types.json");
  try {
    fs.writeFileSync(written, jsonOf(types));
    return await run(["--types", written], options, onWebhook);
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
}

async function run(args, { command, env, timeoutMs = 60_000 }, onWebhook) {
  const [{ spawn }, { createInterface }] = ["child_process", "readline"].map(nodeModule);
  const words = [command ?? findCommand(), "dev", "--json", "--watch-stdin", args].flat();
  const inherited = Object.entries(globalThis.process.env).filter(([name]) => !NOT_INHERITED.test(name));
  const given = Object.entries(env ?? {}).filter(([, value]) => value !== undefined);
  const options = { env: { ...SETTINGS, ...Object.fromEntries([...inherited, ...given]) } };
  // On Windows npm installs a batch file, which only a shell can run.
  const child = words[0].endsWith(".cmd")
    ? spawn(words.map((word) => `"${word}"`).join(" "), { ...options, shell: true })
    : spawn(words[0], words.slice(1), options);

  let log = "";
  const note = (text) => log = `${log}\n${text}`.slice(-KEPT_LOG_CHARS);
  const ended = new Promise((resolve) => {
    child.on("error", (error) => resolve({ failure: error.message }));
    child.on("close", (code, signal) => resolve({ failure: `${words[0]} exited with ${signal ?? code}` }));
  });
  const ready = new Promise((resolve) => {
    for (const input of [child.stdout, child.stderr].filter(Boolean)) {
      createInterface({ input }).on("line", (text) => {
        const line = parsed(text);
        if (line?.event === "ready") resolve(line);
        else if (line?.event === "webhook") onWebhook(line);
        else note(line?.error?.message ? `${line.error.message}\n${line.error.fix ?? ""}`.trim() : text);
      });
    }
  });
  async function stop() {
    child.stdin?.destroy();
    if (await within(ended, STOP_MS)) return;
    child.kill("SIGKILL");
    await within(ended, STOP_MS);
  }

  const { url, key, warnings = [], failure } = await within(Promise.race([ready, ended]), timeoutMs) ??
    { failure: `it was not ready within ${timeoutMs} ms` };
  if (failure !== undefined) {
    await stop();
    throw new Error(`Cannot start the service: ${failure}.${log}`);
  }
  for (const { path, message } of warnings) warnOnce(`startService(): ${path} ${message}.`);
  // A test that forgets `stop` still ends, and the closed pipe then ends the service.
  for (const handle of [child, ...child.stdio]) handle.unref?.();
  return { url, key, ended, log: () => log, stop };
}

function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

function findCommand() {
  const [fs, path] = ["fs", "path"].map(nodeModule), { process } = globalThis, folders = [];
  for (
    let folder = process.cwd(), below;
    folder !== below;
    [below, folder] = [folder, path.dirname(folder)]
  ) {
    folders.push(path.join(folder, "node_modules", ".bin"));
  }
  folders.push(...(process.env.PATH ?? "").split(path.delimiter).filter(Boolean));
  const names = process.platform === "win32" ? [`${COMMAND}.exe`, `${COMMAND}.cmd`] : [COMMAND];
  const found = folders.flatMap((folder) => names.map((name) => path.resolve(folder, name)))
    .find((file) => fs.existsSync(file) && fs.statSync(file).isFile());
  if (found !== undefined) return found;
  throw new Error(
    `Cannot start the service: ${COMMAND} is neither in node_modules/.bin nor on the PATH. Install the release's ` +
      `file with "npm install --save-dev ./${COMMAND}-0.0.0-release.tgz", or pass its path as the option command.`,
  );
}
