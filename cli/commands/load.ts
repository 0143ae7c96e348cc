/** Loads the code of the one command that a line names. */
import type { Command, Description } from "../command.ts";

type Load = () => Promise<Command | readonly Command[]>;

/** The commands that need no store, socket or thread of a host, by how their line begins. The first match counts. */
const CLIENT_MODULES: readonly [RegExp, Load][] = [
  [/^send /, async () => (await import("./daily/send.ts")).sendCommand],
  [/^status /, async () => (await import("./daily/status.ts")).statusCommand],
  [/^portal /, async () => (await import("./daily/portal.ts")).portalCommand],
  [/^resend /, async () => (await import("./resend/command.ts")).resendCommand],
  [/^cancel /, async () => (await import("./daily/cancel.ts")).cancelCommand],
  [/^keys (list|revoke|rotate) /, async () => (await import("./keys/manage.ts")).keyCommands],
  [/^tenants /, async () => (await import("./tenants.ts")).tenantCommands],
  [/^endpoints list /, async () => (await import("./webhooks/list.ts")).listEndpointsCommand],
  [
    /^endpoints (test|verify|retry|replay|skip) /,
    async () => (await import("./webhooks/deliveries.ts")).deliveryCommands,
  ],
  [
    /^(endpoints (deliveries|failures)|audit) /,
    async () => (await import("./lists/commands.ts")).listCommands,
  ],
  [/^endpoints /, async () => (await import("./webhooks/endpoints.ts")).endpointCommands],
  [/^sources /, async () => (await import("./sources/manage.ts")).sourceCommands],
  [/^dlq /, async () => (await import("./webhooks/dead_letters.ts")).deadLetterCommands],
  [/^alerts /, async () => (await import("./webhooks/alerts.ts")).alertCommands],
  [/^events /, async () => (await import("./events.ts")).eventCommands],
  [/^types /, async () => (await import("../types/command.ts")).typeCommands],
  [/^config /, async () => (await import("../config/command.ts")).configCommands],
  [/^verify /, async () => (await import("./verify.ts")).verifyCommand],
  [/^completion /, async () => {
    const { DESCRIPTIONS } = await import("./descriptions.ts");
    return (await import("./completion.ts")).completionCommand(() => DESCRIPTIONS);
  }],
];

export interface LoadedCommand {
  command: Command;
  needsHost: boolean;
}

/** The command that a line begins with. */
export async function loadCommand(words: readonly string[]): Promise<LoadedCommand | undefined> {
  const isMeant = ({ name }: Description): boolean => name.split(" ").every((word, i) => words[i] === word);
  const [, loadClient] = CLIENT_MODULES.find(([start]) => start.test(`${words[0]} ${words[1]} `)) ?? [];
  const client = [await loadClient?.() ?? []].flat().find(isMeant);
  if (client !== undefined) return { command: client, needsHost: false };
  if (words[0] === "serve" || words[0] === "dev") {
    return { command: (await import("./serve.ts")).serviceCommands.find(isMeant)!, needsHost: true };
  }
  if (!(await import("./descriptions.ts")).DESCRIPTIONS.some(isMeant)) return undefined;
  // The others share most of their code with the service. An import for each would cut that into many more files.
  return { command: (await import("./all.ts")).COMMANDS.find(isMeant)!, needsHost: true };
}
