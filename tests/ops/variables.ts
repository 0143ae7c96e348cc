/** The variables that each tool gives the service, by the tool itself where it runs without an engine. */
import assert from "node:assert/strict";
import { parseAllDocuments } from "yaml";
import type { Env } from "../e2e/process/support/process.ts";
import { ROOT } from "../support/runtime.ts";
import { isNotInstalled, runProgram } from "../support/within.ts";

export const isInstalled = (program: string): Promise<boolean> =>
  runProgram(program, ["version"]).then(
    () => true,
    (error) => isNotInstalled(error) ? false : Promise.reject(error),
  );

/** The lines of an env file, in order. It asserts the one form that Docker, systemd and kubectl read alike. */
export function assignmentsOf(text: string): [name: string, value: string][] {
  return text.split("\n").filter((line) => !/^(#|$)/.test(line)).map((line) => {
    const match = /^([A-Z_]+)=([^\s"'#$\\]*)$/.exec(line);
    assert.ok(match, line);
    return [match[1]!, match[2]!];
  });
}

/** What `docker compose config` makes of the compose.yaml and .env in a folder. */
export async function composeServices(cwd: string): Promise<Record<string, { environment: Env }>> {
  const { code, stdout, stderr } = await runProgram("docker-compose", ["config", "--format", "json"], {
    cwd,
  });
  assert.deepEqual([code, stderr], [0, ""]);
  return JSON.parse(stdout).services;
}

/** The objects that `helm template` renders, by kind. */
export async function render(...args: string[]) {
  const { code, stdout, stderr } = await runProgram("helm", ["template", ...args], { cwd: ROOT });
  assert.equal(code, 0, stderr);
  return Object.fromEntries(parseAllDocuments(stdout).map((yaml) => yaml.toJS()).map((it) => [it.kind, it]));
}

export interface Container {
  envFrom: { secretRef: { name: string } }[];
  env: { name: string; value?: string; valueFrom?: { secretKeyRef: { name: string; key: string } } }[];
}

/** As the kubelet resolves them: `env` wins over `envFrom`. */
export function variablesOfContainer({ envFrom, env }: Container, secrets: Record<string, Env>): Env {
  const variables: Env = Object.assign({}, ...envFrom.map(({ secretRef }) => secrets[secretRef.name]));
  for (const { name, value, valueFrom } of env) {
    variables[name] = value ?? secrets[valueFrom!.secretKeyRef.name]![valueFrom!.secretKeyRef.key]!;
  }
  return variables;
}

/** As systemd.exec(5) says: the file wins over `Environment=`, and `UnsetEnvironment=` comes last. */
export function launchOfUnit(unit: string): { command: string[]; env: Env; cwd: string } {
  const setting = (name: string) => new RegExp(`^${name}=(.*)$`, "m").exec(unit)?.[1] ?? "";
  const env: Env = Object.fromEntries([
    ...assignmentsOf(setting("Environment").replaceAll(" ", "\n")),
    ...assignmentsOf(Deno.readTextFileSync(setting("EnvironmentFile"))),
  ]);
  for (const [name, value] of assignmentsOf(setting("UnsetEnvironment").replaceAll(" ", "\n"))) {
    if (env[name] === value) delete env[name];
  }
  const words = setting("ExecStart").replaceAll("$$", "$").matchAll(/'([^']*)'|(\S+)/g);
  return { command: Array.from(words, (word) => word[1] ?? word[2]!), env, cwd: setting("WorkingDirectory") };
}
