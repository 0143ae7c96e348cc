/**
 * Runs Python, Go and Java with the pinned packages of `.ci/install python go java`. The package managers are
 * offline, so a test that needs another package fails until `.ci/pins` names it. `.ci/run` installs only the parts
 * `python` and `old-node`: a test that needs another part belongs in the long tier.
 */
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { cacheFolder } from "../../tools/test/cache.ts";
import { BUILD_PATIENCE_MS, type ProgramOptions, type Ran, runProgram } from "./within.ts";

export type Toolchain = "python" | "go" | "java" | "old-node";

const cached = (path: string): string => join(cacheFolder(), path);

export const PINNED_PYTHON: string = cached("python/bin/python");
/** Python 3.11, the oldest that the client supports, without packages. */
export const OLDEST_PYTHON: string = cached("python/oldest/bin/python");
/** Node 22, the oldest that the clients support. */
export const OLD_NODE: string = cached("old-node/bin/node");
export const OPENAPI_GENERATOR_JAR: string = cached("java/openapi-generator-cli.jar");

/** Options of a test or step that needs these parts. Without them it is ignored, and its name says why. */
export function needsToolchain(name: string, ...parts: Toolchain[]): { name: string; ignore: boolean } {
  const missing = parts.filter((part) => !existsSync(cached(`${part}/installed`)));
  const ignore = missing.length > 0;
  return { name: ignore ? `${name} (run .ci/install ${missing.join(" ")})` : name, ignore };
}

/** The variables that put the pinned programs first on the `PATH`, and keep them offline. */
export const toolchainEnv = (): Record<string, string> => ({
  PATH: [cached("python/bin"), cached("go/toolchain/bin"), cached("java/bin"), process.env.PATH].join(
    delimiter,
  ),
  PIP_NO_INDEX: "1",
  PIP_DISABLE_PIP_VERSION_CHECK: "1",
  PYTHONDONTWRITEBYTECODE: "1",
  // Without it, pyright asks PyPI for its newest version.
  PYRIGHT_PYTHON_IGNORE_WARNINGS: "1",
  GOMODCACHE: cached("go/modules"),
  GOPROXY: pathToFileURL(cached("go/modules/cache/download")).href,
  GOSUMDB: "off",
  GOTOOLCHAIN: "local",
  GOFLAGS: "-modcacherw -buildvcs=false",
  CGO_ENABLED: "0",
});

/** Runs a program such as `python`, `mypy`, `pyright`, `go`, `java` or `mvn`. */
export const runTool = (program: string, args: string[], options: ProgramOptions = {}): Promise<Ran> =>
  runProgram(program, args, {
    patienceMs: BUILD_PATIENCE_MS,
    ...options,
    env: { ...toolchainEnv(), ...options.env },
  });

/** Runs shell commands as a guide prints them, and returns their output. Fails if one of them does. */
export async function runCommands(commands: string, options: ProgramOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await runTool("sh", ["-euc", commands], options);
  assert.equal(code, 0, `${commands}\n${stdout}${stderr}`);
  return stdout;
}

/** Fails unless the Go package in `folder` passes gofmt and go vet. */
export async function checkGo(folder: string): Promise<void> {
  assert.equal(await runCommands("gofmt -d *.go; go vet .", { cwd: folder }), "");
}

/** The class path that `.ci/pins/java/classpaths` lists under this name. */
export const pinnedClasspath = (name: string): string =>
  readFileSync(cached(`java/${name}.classpath`), "utf8");

/** Compiles a project of openapi-generator, and returns the class path of its classes and dependencies. */
export async function compileWithMaven(project: string): Promise<string> {
  const goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath";
  await runCommands(`mvn --quiet compile ${goal} -Dmdep.outputFile=target/classpath`, { cwd: project });
  return [join(project, "target/classes"), readFileSync(join(project, "target/classpath"), "utf8")].join(
    delimiter,
  );
}
