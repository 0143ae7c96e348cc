/** One package on one runtime and store, in production mode. It seeds a store once, and gives each phase a copy. */
import { mintKey } from "../../../lib/api_key_text.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { expecting, makeApi } from "../../../tests/e2e/process/support/api.ts";
import { denoFlags } from "../../../tools/build/deno_flags.ts";
import { stop } from "../../children.ts";
import { createDatabase, inDatabase } from "../../databases.ts";
import { NO_LIMITS } from "../../http/session.ts";
import { createEndpoint, createEventType } from "../../http/tenants.ts";
import { inParallel } from "../../payload.ts";
import { copyStore, removeStore, serve, type Serving } from "../../serve.ts";
import type { Runtime, Side } from "../../sides.ts";
import { DOMAIN, externalIdOf, hostNameOf } from "../receivers/hosts.ts";
import { type Build, commandOf, packageFolder } from "./packages.ts";
import { INSPECTOR_PORT } from "./profile.ts";

const SEEDING_CALLERS = 32;

export interface InstallationOptions {
  build: Build;
  runtime: Runtime;
  /** The path of Node's binary. */
  node: string;
  /** The run's folder. */
  dir: string;
  /** The URL of the PostgreSQL server. Absent: the store is a file. */
  postgres: string | undefined;
  /** Opens V8's inspector, for a profile. */
  inspect: boolean;
  /** More variables for the service. */
  env?: Record<string, string>;
}

export interface Service {
  pid: number;
  port: number;
  /** From the command to the first 200 of `GET /ready`. */
  readyMs: number;
  /** A platform key. */
  key: string;
  /** As `PM_STORE` names it. */
  store: string;
  postgres: string | undefined;
}

/** The command that starts a package's service. */
export function packagedSide(
  { build, runtime, node, dir, inspect }: InstallationOptions,
): Pick<Side, "name" | "serve"> {
  const flags = inspect ? [`--inspect=127.0.0.1:${INSPECTOR_PORT}`] : [];
  const [command, ...args] = runtime === "node" ? [node, ...flags, commandOf(build, dir), "serve"] : [
    Deno.execPath(),
    "run",
    ...flags,
    ...denoFlags(),
    `${packageFolder(build, dir)}/dist/bundle/deno/main.js`,
    "serve",
  ];
  return { name: runtime, serve: { command, args, cwd: dir, env: { DENO_NO_PACKAGE_JSON: "1" } } };
}

export class Installation {
  /** The seeded stores, by their number of tenants. */
  readonly #templates = new Map<number, string>();

  /** @param key the platform key of its stores */
  constructor(
    readonly options: InstallationOptions,
    readonly key: string = mintKey("live", realRandom).text,
  ) {}

  /** Gives `work` a new process, on a store in which each tenant has an endpoint and no event. */
  async withService<T>(tenants: number, work: (service: Service) => Promise<T>): Promise<T> {
    const { postgres, dir } = this.options;
    const template = this.#templates.get(tenants) ?? await this.#createTemplate(tenants);
    const run = (store: string): Promise<T> => this.serve(store, work);
    if (postgres !== undefined) return await inDatabase(postgres, run, template);
    const file = `${dir}/phase.db`;
    await copyStore(template, file);
    return await run(file).finally(() => removeStore(file));
  }

  /** Gives `work` a new process on a seeded store. */
  async serve<T>(store: string, work: (service: Service) => Promise<T>): Promise<T> {
    const { key, options: { postgres, inspect } } = this;
    const { child, port, readyMs, assertRunning } = await this.#start(store, inspect);
    try {
      return await work({ pid: child.pid, port, readyMs, key, store, postgres }).finally(assertRunning);
    } finally {
      await stop(child, "SIGKILL"); // A graceful stop would wait for the hanging hosts.
    }
  }

  async #createTemplate(tenants: number): Promise<string> {
    const { postgres, dir, build, runtime } = this.options;
    const store = postgres ? await createDatabase(postgres) : `${dir}/${build}-${runtime}-${tenants}.db`;
    await this.seed(store, tenants);
    this.#templates.set(tenants, store);
    return store;
  }

  /** Creates the event types, and the tenants with an endpoint each. */
  async seed(store: string, tenants: number): Promise<void> {
    const { child, port } = await this.#start(store, false), call = makeApi(port, this.key);
    await createEventType(call);
    await inParallel(tenants, SEEDING_CALLERS, async (tenant) => {
      const { id } = await expecting(201, call("PUT", `/v1/tenants/${externalIdOf(tenant)}`, {}));
      await createEndpoint(call, id, `https://${hostNameOf(tenant)}/hook`);
    });
    await stop(child);
  }

  #start(store: string, inspect: boolean): Promise<Serving> {
    const { dir } = this.options, side = packagedSide({ ...this.options, inspect });
    return serve(side, { file: store, origin: `https://${DOMAIN}` }, {
      ...NO_LIMITS,
      PM_ENV: "production",
      PM_ALLOWED_TARGETS: "",
      PM_FIRST_KEY: this.key,
      DENO_CERT: `${dir}/ca.pem`,
      NODE_EXTRA_CA_CERTS: `${dir}/ca.pem`,
      ...this.options.env,
    });
  }
}
