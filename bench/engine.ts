/**
 * One measured phase in a process of its own, so that memory and compiled code are its own:
 * `deno run -A bench/engine.ts <role> <options as JSON>`. Prints one JSON line.
 * Later commits run this file as it is here (`--against`): keep the command line, the options, what the found numbers
 * are called and how `receiver.ts` is asked; what is measured in another way gets another name.
 */
import { denoHost } from "../runtimes/deno/host.ts";
import { seed, seedDue } from "./roles/backlog.ts";
import { beside } from "./roles/beside.ts";
import { memory } from "./roles/memory.ts";
import { missed } from "./roles/missed.ts";
import { noisy } from "./roles/latency.ts";
import { PORTABLE_ROLES } from "./roles/portable.ts";
import { emit, outboxFlow, relay } from "./roles/outbox.ts";
import { type Roles, runRole } from "./roles/role.ts";
import { due } from "./roles/throughput.ts";
import { useHost } from "./world.ts";

const ROLES: Roles = {
  ...PORTABLE_ROLES,
  calm: (options) => noisy(options, false),
  noisy: (options) => noisy(options, true),
  due,
  seed,
  seed_due: seedDue,
  memory,
  missed,
  beside,
  emit,
  relay,
  outbox_flow: outboxFlow,
};

if (import.meta.main) {
  useHost(denoHost());
  await runRole(ROLES);
}
