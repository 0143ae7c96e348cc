/** Identities, their addresses, keys and quotas. */
import { DAY_MS } from "../../../../../lib/limits.ts";
import type { Causes, Scene } from "../scene.ts";

const emit = (s: Scene, type: string, data: object) => s.call("POST", `${s.mailbox}/events`, { type, data });
const emitKey = (s: Scene, change: string, data: object) =>
  emit(s, `identity.key_${change}`, { identity_id: s.identity, ...data });
const pause = (s: Scene, why = {}) => s.call("POST", `${s.mailbox}/pause`, why);

/** Adds an address and takes steps with it. */
async function address(s: Scene, ...steps: string[]): Promise<void> {
  const { address } = await s.call("POST", `${s.mailbox}/addresses`, { address: "Sales@Werkbank.example" });
  for (const step of steps) await s.call("POST", `${s.mailbox}/addresses/${address.id}/${step}`, {});
}

export const identities: Causes = {
  "identity.created": {
    "every field": (s) =>
      s.call("POST", `/v1/tenants/${s.tenant}/identities`, {
        display_name: "Sales",
        description: "Answers offers",
        external_id: "crm-4711",
        address: "sales@werkbank.example",
      }),
    "nothing but a name": (s) =>
      s.call("POST", `/v1/tenants/${s.tenant}/identities`, { display_name: "Sales" }),
  },
  "identity.updated": {
    "one field": (s) => s.call("PATCH", s.mailbox, { display_name: "Noor Aziz", external_id: "crm-4711" }),
    "every field of a paused one": async (s) => {
      await pause(s);
      await s.call("PATCH", s.mailbox, { external_id: "a", description: "b", display_name: "c" });
    },
  },
  "identity.paused": {
    "by hand": pause,
    "for abuse": (s) =>
      pause(s, { reason: "abuse_threshold", metrics: { complaint_rate: 0.004, sent_24h: 1_250 } }),
    "with its tenant": (s) => pause(s, { reason: "tenant_suspended" }),
  },
  "identity.resumed": {
    "by hand": async (s) => {
      await pause(s);
      await s.call("POST", `${s.mailbox}/resume`);
    },
  },
  "identity.address_added": { "in lower case": address },
  "identity.address_activated": { "by hand": (s) => address(s, "activate") },
  "identity.address_retired": {
    "by hand": (s) => address(s, "retire"),
    "when its time comes": async (s) => {
      await address(s, "activate", "promote");
      await s.w.jump(30 * DAY_MS);
      await s.w.done(s.w.first.system.sweep());
    },
  },
  "identity.address_promoted": {
    "in place of another": (s) => address(s, "activate", "promote"),
    "as the first": async (s) => {
      const { identity } = await s.call("POST", `/v1/tenants/${s.tenant}/identities`, {
        display_name: "Sales",
      });
      await address({ ...s, mailbox: `/v1/identities/${identity.id}` }, "activate", "promote");
    },
  },
  "identity.key_created": { "by its owner": (s) => emitKey(s, "created", { kid: "sig-2026-10" }) },
  "identity.key_rotated": {
    "in place of another": async (s) => {
      await emitKey(s, "created", { kid: "sig-2026-10" });
      await emitKey(s, "rotated", { kid: "sig-2026-11", previous_kid: "sig-2026-10" });
    },
    "as the first": (s) => emitKey(s, "rotated", { kid: "sig-2026-11", previous_kid: null }),
  },
  "identity.key_revoked": {
    "by its owner": async (s) => {
      await emitKey(s, "created", { kid: "sig-2026-10" });
      await emitKey(s, "revoked", { kid: "sig-2026-10" });
    },
  },
  "quota.warning": {
    "of an identity": (s) =>
      emit(s, "quota.warning", {
        metric: "messages_sent_per_day",
        used: 900,
        limit: 1_000,
        scope: "identity",
      }),
  },
};
