/** Svix's Python SDK against a running service. */
import { needsToolchain, PINNED_PYTHON } from "../../../../support/toolchains.ts";
import { DRIVERS, runLifeCycle } from "./life_cycle.ts";

for (const client of ["Svix", "SvixAsync"]) {
  Deno.test(
    needsToolchain(`Svix's Python SDK runs a life cycle with ${client}`, "python"),
    () =>
      runLifeCycle({
        command: [PINNED_PYTHON, `${DRIVERS}/driver.py`, client],
        lacks: [],
        returnsRotatedSecret: true,
      }),
  );
}
