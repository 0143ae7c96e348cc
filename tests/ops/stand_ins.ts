/** Does what the `docker`, `kubectl`, `helm` and `systemctl` commands of docs/operate/deploy.md ask for, with plain processes. */
import assert from "node:assert/strict";
import { type Env, Process, statusOf } from "../e2e/process/support/process.ts";
import { ROOT } from "../support/runtime.ts";
import { eventually, runProgram } from "../support/within.ts";
import type { Image } from "./image.ts";
import { assignmentsOf, composeServices, launchOfUnit, render, variablesOfContainer } from "./variables.ts";

/** The machine trusts who signed the receiver's certificate. */
const TRUST = { NODE_EXTRA_CA_CERTS: `${ROOT}tests/lib/http/certs/ca.pem` };

export class StandIns {
  service: Process | null = null;
  /** What the commands inside the container printed. */
  printed = "";
  #env: Env = {};
  readonly #secrets: Record<string, Env> = {};

  /** @param cwd the clone. @param hostEnv finds the installed package */
  constructor(readonly image: Image, readonly cwd: string, readonly hostEnv: Env) {}

  async run(words: string[]): Promise<void> {
    const line = words.join(" "), after = (word: string) => words[words.indexOf(word) + 1]!;
    const envFile = (name: string) => assignmentsOf(Deno.readTextFileSync(`${this.cwd}/${name}`));
    if (/^docker (build -f ops\/Containerfile|push) |^kubectl port-forward /.test(line)) return;
    if (line.startsWith("docker run ")) {
      return await this.#container(Object.fromEntries(envFile(after("--env-file"))), words);
    }
    if (/^docker compose (run|up) /.test(line)) {
      const { webhooks, postgres } = await composeServices(this.cwd);
      const { POSTGRES_USER: user, POSTGRES_PASSWORD: password, POSTGRES_DB: database } =
        postgres!.environment;
      if (words[2] === "run") await createDatabase(user!, password!, database!);
      return await this.#container(webhooks!.environment, words);
    }
    if (line.startsWith("kubectl create secret generic ")) {
      const [, from, source] = /--from-(env-file|literal)=(.*)/.exec(line)!;
      const entries = from === "literal" ? [/(\w+)=(.*)/.exec(source!)!.slice(1)] : envFile(source!);
      assert.equal(
        new Set(entries.map(([name]) => name)).size,
        entries.length,
        "kubectl refuses a name twice",
      );
      return void (this.#secrets[words[4]!] = Object.fromEntries(entries));
    }
    if (line.startsWith("helm install ")) {
      const { Deployment } = await render(...words.slice(2));
      await createDatabase("webhooks", "secret", "webhooks");
      return await this.#container(
        variablesOfContainer(Deployment.spec.template.spec.containers[0], this.#secrets),
      );
    }
    if (line === "systemctl enable --now pylota-webhooks") {
      const unit = Deno.readTextFileSync(`${this.cwd}/etc/systemd/system/pylota-webhooks.service`);
      const { command, env, cwd } = launchOfUnit(onHost(this.cwd, unit));
      await Deno.mkdir(cwd, { recursive: true });
      return await this.#start(command, { ...this.hostEnv, ...env }, cwd);
    }
    assert.fail(`no stand-in for: ${line}`);
  }

  /** Runs a program in the container, past its entry point. */
  async exec([program, ...args]: string[]): Promise<string> {
    const { code, stdout, stderr } = await runProgram(program!, args, {
      cwd: this.image.workdir,
      env: this.#env,
      clearEnv: true,
    });
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  }

  /** @param words of the engine's command. They may end with a command for the entry point. */
  async #container(variables: Env, words: string[] = []): Promise<void> {
    const { env, entrypoint, cmd, workdir, healthCheck } = this.image;
    const withoutTini = entrypoint.slice(entrypoint.indexOf("--") + 1);
    this.#env = { ...env, ...variables };
    if (words.includes("--rm")) {
      this.printed += await this.exec([...withoutTini, ...words.slice(words.indexOf("keys"))]);
      return;
    }
    await this.#start([...withoutTini, ...cmd], this.#env, workdir);
    await this.exec(healthCheck);
  }

  async #start(command: string[], env: Env, cwd: string): Promise<void> {
    const streams = { stdin: "null", stdout: "piped", stderr: "piped" } as const;
    const options = { args: command, cwd, env: { ...env, ...TRUST }, clearEnv: true, ...streams };
    const service = this.service = new Process(new Deno.Command("/usr/bin/env", options).spawn());
    await eventually("the service is ready", async () => {
      assert.ok(!service.ended, service.output);
      return await statusOf("http://127.0.0.1:8000/ready") === 200;
    });
  }
}

/** Moves the paths of the systemd recipe into a folder. */
export const onHost = (folder: string, text: string): string =>
  text.replace(/\/(etc|var\/lib)\//g, (path) => folder + path);

async function createDatabase(user: string, password: string, database: string): Promise<void> {
  const commands = [
    `do $$ begin create role ${user}; exception when duplicate_object then end $$`,
    `alter role ${user} login password '${password}'`,
    `drop database if exists ${database} with (force)`,
    `create database ${database} owner ${user}`,
  ];
  const args = [
    "postgres://pylota@127.0.0.1/postgres",
    "-v",
    "ON_ERROR_STOP=1",
    ...commands.flatMap((it) => ["-c", it]),
  ];
  const { code, stderr } = await runProgram("psql", args);
  assert.equal(code, 0, stderr);
}
