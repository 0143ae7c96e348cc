/**
 * On the engine of self-hosted `denokv`, which takes ten checks a commit, every request succeeds. `REQUESTS`
 * appends, and a tenth as many mails that name ten others.
 */
import assert from "node:assert/strict";
import { expecting } from "../../../e2e/process/support/api.ts";
import { whyNotOfficial } from "../../../support/kv_connect/official_engine.ts";
import { checkEvents, eventOf, fromCallers, startWorld } from "./world.ts";

const REQUESTS = Number(Deno.env.get("REQUESTS") ?? 400);
const CALLERS = 32;
const ADDRESS = "noor@werkbank.example";

const name = `denokv: ${REQUESTS} appends and ${
  REQUESTS / 10
} mails with ten references from ${CALLERS} callers, no error`;
Deno.test({
  name: whyNotOfficial === null ? name : `${name} (${whyNotOfficial})`,
  ignore: whyNotOfficial !== null,
  async fn() {
    await using world = await startWorld({ engine: "official" });
    const { call, id: tenant, store } = world, events = new Map<string, string>();
    const body = { display_name: "Noor Aziz", address: ADDRESS };
    const { identity } = await expecting(201, call("POST", `/v1/tenants/${tenant}/identities`, body));
    const mail = (i: number) => ({
      from: { address: "marta@lindenhof.example" },
      to: [{ address: ADDRESS }],
      text: "Hello",
      message_id: `<${i}@lindenhof.example>`,
      references: Array.from({ length: 10 }, (_, n) => `<${i}-${n}@lindenhof.example>`),
    });
    store.reset(); // at its start the service may ask how much a commit takes
    await fromCallers(CALLERS, REQUESTS, async (i) => {
      events.set(`${i}`, await eventOf(world.append(`${i}`)));
      if (i % 10 === 0) await expecting(201, call("POST", `/v1/identities/${identity.id}/messages`, mail(i)));
    });
    await checkEvents(world, events);
    assert.equal(store.ledger.calls.refused, 0, "the store refused no call");
  },
});
