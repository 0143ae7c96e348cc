/** Follows "Your first real webhook" with its blocks as printed. Only the ports and what the reader pastes are replaced. */
import assert from "node:assert/strict";
import { makePlace, type Process } from "../e2e/process/support/process.ts";
import { linkProjectInto } from "../support/clone.ts";
import { freePort } from "../support/free_port.ts";
import { BUILD_PATIENCE_MS, eventually } from "../support/within.ts";
import { blocksOf, program, ROOT } from "./support/blocks.ts";
import { pathWithCommand } from "./support/installed.ts";
import { end, shell } from "./support/terminal.ts";

const PAGE = "docs/start/first-webhook.md";

const withoutIds = (text: string): string => text.replace(/\b(whk|whsec)_\S+/g, "$1_…");

/** Starts a line that keeps its terminal until Ctrl-C. */
function keepRunning(line: string, cwd: string, env: Record<string, string>): AsyncDisposable & {
  process: Process;
} {
  const process = shell(`env ${line}`, cwd, env);
  return { process, [Symbol.asyncDispose]: async () => void await end(process, "SIGINT") };
}

Deno.test("docs: the first real webhook leads from the command to a verified delivery", async () => {
  await using place = await makePlace();
  const ports: Record<string, string> = { 8000: place.env.PM_PORT!, 3000: String(freePort()) };
  const blocks = await blocksOf(PAGE), page = await Deno.readTextFile(ROOT + PAGE);
  const codeIn = (wanted: string): string[] =>
    blocks.filter(({ language }) => language === wanted)
      .map(({ code }) => code.replace(/\b[38]000\b/g, (port) => ports[port]!));
  const [createKey, serve, exports, register, createEndpoint, write, receive, send, trace, ...more] = codeIn(
    "sh",
  );
  const [endpointShown, webhookShown, traceShown, ...moreShown] = codeIn("text");
  assert.deepEqual([...more, ...moreShown], [], "this test covers every block");

  // The command runs from links to the project. Its store is `./data` there, as on the page.
  const serviceFolder = `${place.folder}/service`, receiverFolder = `${place.folder}/receiver`;
  await linkProjectInto(serviceFolder);
  await Deno.mkdir(receiverFolder);
  const env = {
    PATH: await pathWithCommand(place.folder),
    PM_PORT: ports[8000]!,
    ...Deno.env.has("DENO_DIR") && { DENO_DIR: Deno.env.get("DENO_DIR")! },
  };
  const type = async (stdin: string, cwd = serviceFolder, exitCode = 0): Promise<string> => {
    const { code, text } =
      (await program("sh", ["-eu"], { cwd, env, stdin, patienceMs: BUILD_PATIENCE_MS }))!;
    assert.equal(code, exitCode, `${stdin}\n${text}`);
    return text;
  };
  const assertQuoted = (output: string, words: string): void => {
    assert.ok(page.includes(`\`${words}\``), `the page quotes ${words}`);
    assert.ok(output.includes(words), output);
  };

  const key = /pmk_test_\w+/.exec(await type(createKey!))![0];
  await using service = keepRunning(serve!, serviceFolder, env);
  await service.process.says(/"event":"started"/);

  const second = exports!.replace("pmk_test_YOUR_KEY", key);
  assertQuoted(await type(second + register), "new: order.paid");
  const created = await type(second + createEndpoint);
  assert.ok(withoutIds(created).includes(withoutIds(endpointShown!)), created);
  const otherHost = createEndpoint!.replace("127.0.0.1", "localhost");
  assertQuoted(await type(second + otherHost, serviceFolder, 1), "url: must use https");

  await type(write!, receiverFolder);
  const startReceiver = (secret: string) =>
    keepRunning(receive!.replace("whsec_YOUR_SECRET", secret), receiverFolder, env);
  {
    await using receiver = startReceiver(/whsec_\S+/.exec(created)![0]);
    await receiver.process.says(/listening/);
    const event = /evt_\w+/.exec(await type(second + send))![0];
    await receiver.process.says(/^(verified|refused).*\n/m);
    assert.ok(receiver.process.output.includes(webhookShown!), receiver.process.output);
    await eventually(
      "the trace shows the delivery",
      async () => (await type(second + trace!.replace("evt_YOUR_EVENT", event))).endsWith(traceShown!),
    );
  }

  await using mistaken = startReceiver(/whsec_\S+/.exec(endpointShown!)![0]);
  await mistaken.process.says(/listening/);
  await type(second + send);
  await mistaken.process.says(/^(verified|refused).*\n/m);
  assertQuoted(mistaken.process.output, "no signature matches");
});
