/** The command (`cli/`) on Node: the entry of the package's Node bundle. The host is loaded only when it is needed. */
import process from "node:process";
import { terminalPrompt } from "../../cli/confirm.ts";
import { addVariables, checkNodeEnvFiles, type Variables, warnReadTooLate } from "../../cli/env_file.ts";
import { packageInvocation } from "../../cli/invocation.ts";
import { runCommand } from "../../cli/run.ts";
import { files } from "../shared/files.ts";
import { endProcess } from "./end_process.ts";
import { handleClosedPipes } from "./stdio.ts";

const READ_AT_START =
  /^(NODE_(EXTRA_CA_CERTS|USE_SYSTEM_CA|USE_ENV_PROXY|(DISABLE_)?COMPILE_CACHE)$|SSL_CERT_)/;

function setVariables(variables: Variables): void {
  checkNodeEnvFiles(process.execArgv);
  warnReadTooLate(addVariables(variables, process.env).filter((name) => READ_AT_START.test(name)), "Node");
}

let serving = false;
// A command ends when nobody reads it any more. The service runs on without its output.
handleClosedPipes(() => serving || endProcess(Number(process.exitCode ?? 0)));

await runCommand(process.argv.slice(2), {
  version: `Node ${process.versions.node}`,
  environment(variables) {
    setVariables(variables);
    return { env: () => ({ ...process.env }) as Variables, storage: { files } };
  },
  async host(variables, { kind }) {
    setVariables(variables);
    serving = kind === "service";
    return await (await import("./start_host.ts")).startHost(serving);
  },
  end: endProcess,
  invocation: packageInvocation(process.argv[1]!, process.cwd),
  ask: terminalPrompt(),
});
