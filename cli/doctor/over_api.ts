/** The doctor over the API: the service runs the checks. Whatever keeps it from that is a finding, too. */
import * as z from "zod";
import { failed, type Finding, findingSchema, ok } from "../../actors/doctor/finding.ts";
import { refuseMisspeltNames } from "../../lib/settings/variable_names.ts";
import { ConfigError } from "../../lib/settings/config_error.ts";
import { openApi } from "../api.ts";
import { type Line, Refused } from "../command.ts";
import { EnvFileError } from "../env_file.ts";

const report = z.object({ version: z.string(), findings: z.array(findingSchema) });

const KEY_REFUSALS = ["unauthenticated", "key_revoked", "key_expired", "permission_denied", "scope_denied"];

export async function examineOverApi(
  line: Line,
  skip: ReadonlySet<string>,
): Promise<Finding[]> {
  const api = openApi(line);
  try {
    refuseMisspeltNames(line.env);
    const data = report.parse(await api.call("POST", "/v1/platform/doctor", { skip: [...skip] }));
    return [ok("service", `release ${data.version} responds`), ...data.findings];
  } catch (error) {
    if (error instanceof ConfigError) {
      return error.faults.map((fault) => failed("configuration", fault, "Correct it on this machine."));
    }
    if (error instanceof EnvFileError) {
      return [failed("configuration", error.message, "Correct it on this machine.")];
    }
    if (!(error instanceof Refused)) throw error;
    return [findingOf(error)];
  }
}

function findingOf({ code, message, fix }: Refused): Finding {
  if (["client_settings", "conflicting_targets"].includes(code)) return failed("configuration", message, fix);
  if (KEY_REFUSALS.includes(code)) {
    return failed(
      "API key",
      message,
      "Set PYLOTA_KEY to a platform key of this service that has the permission platform:ops.",
    );
  }
  if (code === "store_held") return failed("hold", message, fix);
  if (code !== "route_not_found") return failed("service", message, fix);
  return failed(
    "service",
    "PYLOTA_URL has a path that the service does not know",
    "Remove the path from PYLOTA_URL.",
  );
}
