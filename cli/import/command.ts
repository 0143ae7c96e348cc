/** `pylota-webhooks import svix`: its options, its output and its exit code. */
import { openApi } from "../api.ts";
import { type Command, CommandLineError, type Line } from "../command.ts";
import { readSecret, secretOptions } from "../commands/webhooks/secret_option.ts";
import { RateLimitWaiter } from "../rate_limit_waiter.ts";
import { announceService } from "../service_target.ts";
import type { ImportContext } from "./context.ts";
import { Report } from "./report.ts";
import { runImport, sameService } from "./run_import.ts";
import { serverUrlOf, SvixClient } from "./source/client.ts";

const RAISE_LIMIT = "To import faster, raise the service's PM_REQUESTS_PER_MINUTE (0 is no limit).";

export const importCommand: Command = {
  name: "import svix",
  kind: "api",
  summary: "copy event types, applications and endpoints from a running Svix; can be repeated",
  options: {
    url: { value: "URL", about: "Svix's API, as in your SDK's serverUrl (needed)" },
    ...secretOptions("token", "Svix's token for the organization or environment (needed)"),
    "dry-run": { about: "change nothing, and report what a run would do and what will differ" },
    adopt: { about: "merge an application into the tenant that has its uid, and give that Svix's policy" },
    separate: { about: "make a second copy of applications that were imported with another key" },
    "enable-anyway": {
      value: "ID",
      about: "enable this endpoint (ep_…, or all) although a header, secret or feature of it is missing",
      many: true,
    },
    overwrite: {
      value: "ID",
      about:
        "replace what was changed or deleted here with Svix's values (app_…, ep_…, a type's name, or all)",
      many: true,
    },
    accept: {
      value: "NAME",
      about: "accept a loss that a problem names, such as operational-webhooks",
      many: true,
    },
  },
  examples: [
    "pylota-webhooks import svix --url https://svix.example.com --token-file svix-token --dry-run",
    "pylota-webhooks import svix --url https://svix.example.com --token-env PYLOTA_SVIX_TOKEN",
  ],
  async run(line) {
    const ctx = await contextOf(line), { report } = ctx;
    if (!ctx.options.dryRun) await announceService(line);
    try {
      await runImport(ctx);
    } finally {
      const hasResults = report.isComplete || report.hasChanges || report.problems.length > 0;
      if (hasResults) line.answer(report, report.toString());
    }
    return report.problems.length > 0 ? 1 : 0;
  },
};

/** @throws CommandLineError, Refused */
async function contextOf(line: Line): Promise<ImportContext> {
  const serverUrl = serverUrlOf(line.need("url")), token = await readSecret(line, "token");
  if (token === undefined) throw new CommandLineError("--token, --token-file or --token-env is needed");
  if (URL.parse(line.env.PYLOTA_URL ?? "")?.href.replace(/\/+$/, "") === serverUrl) {
    throw sameService();
  }
  const notice = (text: string): void => line.notice(text), dryRun = line.has("dry-run");
  return {
    svix: new SvixClient(serverUrl, token, { notice }),
    api: openApi(line, new RateLimitWaiter((text) => notice(`${text} ${RAISE_LIMIT}`))),
    options: {
      dryRun,
      adopt: line.has("adopt"),
      separate: line.has("separate"),
      enableAnyway: line.all("enable-anyway"),
      overwrite: line.all("overwrite"),
    },
    report: new Report(dryRun, line.all("accept")),
    notice,
  };
}
