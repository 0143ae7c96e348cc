/** The service under attack, with timers that tell how long its event loop stood still: by the clock, and in CPU time. */
import { processorTime } from "../../runtimes/shared/cpu_guard.ts";
import { runVictim } from "../../tests/e2e/hostile/victim.ts";
import { LateTimer } from "./late_timer.ts";

const timer = new LateTimer(), computing = new LateTimer(processorTime);
await runVictim(() => ({ stall: timer.take(), computed: computing.take() }));
