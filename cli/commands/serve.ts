/** `serve` and `dev` run the service. Its code is loaded only then, so that the other commands start quickly. */
import { refuseStart } from "../../lib/runtime/process_end.ts";
import type { ProcessHost } from "../../service/host.ts";
import type { Command, Line, Option } from "../command.ts";
import { refuseSettingConflict, refuseStoreConflict } from "../target_conflict.ts";

const PORT: Option = {
  value: "PORT",
  about: "where to listen, 0 for any free one (default PM_PORT, or 8000)",
};

export const serviceCommands: Command[] = [
  {
    name: "serve",
    kind: "service",
    summary: "run the service until SIGTERM or Ctrl-C",
    options: {
      port: PORT,
      host: { value: "ADDRESS", about: "the address to listen on (default PM_HOST)" },
      "no-deliveries": { about: "send no webhook or e-mail and read no outbox" },
    },
    examples: [
      "pylota-webhooks serve",
      "pylota-webhooks serve --env-file .env --port 8080",
      "pylota-webhooks serve --no-deliveries --port 8001",
    ],
    async run(line) {
      const host = hostFor(line);
      (await import("../../service/run_service.ts")).runService(host);
    },
  },
  {
    name: "dev",
    kind: "service",
    summary: "run the service on 127.0.0.1, with a key, an endpoint and a receiver to try it",
    options: {
      port: PORT,
      example: { about: "send an example event at the start" },
      types: {
        value: "FILE",
        about: "apply a file of types, or a configuration without endpoints and sources; refuse other types",
      },
      "watch-stdin": { about: "exit when standard input closes, so that a killed parent leaves no service" },
    },
    examples: [
      "pylota-webhooks dev",
      "PM_ENV=test pylota-webhooks dev --json --port 0 --types event-types.json",
    ],
    async run(line) {
      const { readTypes } = await import("../types/read_types.ts");
      const host = hostFor(line),
        path = line.text("types"),
        file = path === undefined ? null : await readTypes(path, line, [
          "types",
          "branding",
          "portal_options",
          "policies",
          "payload_versions",
        ]);
      const { inWords } = await import("../../lib/store/faults/store_fault.ts");
      const { runDev } = await import("../dev/run_dev.ts");
      await runDev(host, {
        json: line.json,
        sendsExample: line.has("example"),
        watchesStdin: line.has("watch-stdin"),
        file,
        warn: (warnings) => line.warn(warnings),
      }).catch((error) => line.json ? Promise.reject(error) : refuseStart(inWords(error), host.process));
    },
  },
];

/** The host, with the command line's options in the place of their variables. */
function hostFor(line: Line): ProcessHost {
  const env = { ...line.host.env() }, port = line.whole("port", 0, 65_535), address = line.text("host");
  refuseStoreConflict(line);
  if (!line.has("no-deliveries")) refuseSettingConflict(line, "PM_OUTBOX", "database");
  if (port !== undefined) env.PM_PORT = String(port);
  if (address !== undefined) env.PM_HOST = address;
  if (line.has("no-deliveries")) env.PM_DELIVERIES = "off";
  return { ...line.host, env: () => env };
}
