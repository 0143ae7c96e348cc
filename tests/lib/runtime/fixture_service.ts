/** The service for fixture programs that run on either runtime. It resolves no name. */
import { parseSettings } from "../../../lib/settings/config.ts";
import { startTelemetry } from "../../../runtimes/node/telemetry.ts";
import { createService, type ServiceOptions } from "../../../service/create_service.ts";
import { currentHost } from "../../support/host.ts";
import { noNames } from "../../support/no_names.ts";
import { RUNTIME } from "../../support/runtime.ts";

export async function startFixtureService(options: ServiceOptions) {
  if (RUNTIME === "node") await startTelemetry();
  const host = { ...currentHost(), resolver: noNames };
  return { host, server: await createService(host, parseSettings(host.env(), host), options) };
}
