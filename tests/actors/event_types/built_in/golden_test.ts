/** The bytes of every built-in event, as its real cause makes them. */
import assert from "node:assert/strict";
import { catalogue } from "../../../../actors/owner_kinds.ts";
import { golden } from "../../../support/golden.ts";
import { domains } from "./causes/domains.ts";
import { identities } from "./causes/identities.ts";
import { jobs } from "./causes/jobs.ts";
import { messages } from "./causes/messages.ts";
import { outcomes } from "./causes/outcomes.ts";
import { platform } from "./causes/platform.ts";
import { type Causes, sentBy } from "./scene.ts";

const CAUSES: Causes = { ...messages, ...outcomes, ...identities, ...domains, ...jobs, ...platform };

for (const { name, owner } of catalogue.values()) {
  Deno.test(`O3: an event goes out as its golden file: ${name}`, async () => {
    const causes = CAUSES[name];
    assert.ok(
      causes !== undefined,
      `nothing causes ${name}: add it to tests/actors/event_types/built_in/causes`,
    );
    const sent: Record<string, string> = {};
    for (const [how, cause] of Object.entries(causes)) sent[how] = await sentBy(name, cause);
    await golden(`${owner}/${name}`, sent);
  });
}
