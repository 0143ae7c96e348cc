/** The stalls of a host that can neither time nor end its work (`STILL_CLOCK`): what sizes and steps alone allow. */
import { READY } from "../../actors/delivery/transform/ready.ts";
import { readMail } from "../../actors/mail/message/jobs.ts";
import { readOpenApi } from "../../actors/event_types/openapi/read_openapi.ts";
import { type CompiledSchema, compileSchema } from "../../lib/json_schema/compile.ts";
import { MAX_ENVELOPE_BYTES, PIECE_MS } from "../../lib/limits.ts";
import { makeBudgets } from "../../lib/runtime/budget.ts";
import { STILL_CLOCK } from "../../lib/runtime/cpu_guard.ts";
import { realTimers } from "../../lib/runtime/ports.ts";
import { makeSideWork } from "../../lib/runtime/workers/side_work.ts";
import { presetsOnly } from "../../tests/support/presets_only.ts";
import { COSTLY_CHECKS, COSTLY_DATA, COSTLY_DOCUMENTS } from "../../tests/e2e/hostile/costly_work.ts";
import { ON_STILL_HOST } from "../../tests/e2e/hostile/still_host.ts";
import { ATTACKS, hostileMail } from "../../tests/actors/mail/hostile_mails.ts";
import type { Ratio, Wanted } from "./ratio.ts";
import { stallOf } from "./stall.ts";
import { bodyStalls, doorStalls, largeStateStalls, ratioOf } from "./stalls.ts";

const budgetOf = makeBudgets({ timers: realTimers, clock: () => 0, cpu: STILL_CLOCK });
const sideWork = makeSideWork(null), whose = () => ({ stranger: "a", budget: budgetOf("a") });

/** @param prepare makes the input, which is not measured, and returns the work */
const stalls = <T>(kind: string, cases: Record<string, T>, prepare: (one: T) => () => Promise<unknown>) =>
  async function* (wanted: Wanted): AsyncGenerator<Ratio> {
    for (const [name, one] of Object.entries(cases)) {
      if (!wanted(`${kind}: ${name}`)) continue;
      const work = prepare(one);
      yield ratioOf(`${kind}: ${name}`, await stallOf(() => work().catch(() => {})));
    }
  };

export const STILL_STALLS: ((wanted: Wanted) => AsyncGenerator<Ratio>)[] = [
  (wanted) => bodyStalls(wanted, STILL_CLOCK),
  stalls("check", COSTLY_CHECKS, (make) => {
    const [schema, data] = make(), compiled = compileSchema(schema) as CompiledSchema;
    return () => budgetOf("a").run(PIECE_MS, (meter) => compiled.validate(data, "data", meter));
  }),
  stalls("mail", ATTACKS, (attack) => {
    const raw = hostileMail(attack);
    return () => sideWork.run(readMail, raw, whose());
  }),
  stalls("document", COSTLY_DOCUMENTS, (make) => {
    const [text] = make();
    return () => sideWork.run(readOpenApi, { text, path: "spec" }, whose());
  }),
  stalls("template", COSTLY_DATA, (make) => {
    const event = `{"id":"evt_1","type":"a.b","data":${make()}}`;
    return () => presetsOnly.run({ code: READY.slack.code, event, maxBytes: MAX_ENVELOPE_BYTES }, "a", "a");
  }),
  (wanted) => doorStalls(wanted, ON_STILL_HOST),
  (wanted) => largeStateStalls(wanted, ON_STILL_HOST),
];
