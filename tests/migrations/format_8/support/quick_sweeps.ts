/** The service, with its sweep every two seconds instead of every minute. */
import { setInterval } from "node:timers";
import { runService } from "../../../../service/run_service.ts";
import { currentHost } from "../../../support/host.ts";

runService({ ...currentHost(), cron: (_name, _schedule, sweep) => void setInterval(sweep, 2_000).unref() });
