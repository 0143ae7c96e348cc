/** What only `pylota-webhooks endpoints create` takes: a chat service, and code that applies from the first event on. */
import { maskedUrl } from "../../../../lib/destinations/chat/masking.ts";
import { INTEGRATIONS } from "../../../../lib/destinations/chat/services.ts";
import type { Json } from "../../../api.ts";
import type { Line, Option } from "../../../command.ts";
import { readText } from "../../../files/read_file.ts";

export const CHAT_OPTIONS: Readonly<Record<string, Option>> = {
  integration: {
    value: "CHAT",
    about: "post events as messages to this chat service, within its rate limit",
    choices: INTEGRATIONS,
  },
  transformation: {
    value: "FILE",
    about: "the endpoint's code from its first event on; - is standard input",
  },
};

/** @throws Refused for a file that cannot be read */
export async function chatFields(line: Line): Promise<Record<string, unknown>> {
  const file = line.text("transformation");
  return {
    integration: line.text("integration"),
    transformation: file === undefined ? undefined : { code: await readText(file) },
  };
}

/** For a terminal, where others look on and scrollback is kept. `--json` has what the API returned. */
export const shownUrl = ({ url, integration }: Json): string => maskedUrl({ url, integration });
