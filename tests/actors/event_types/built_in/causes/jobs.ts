/** Erasures and exports. */
import { JOB_RETRY_MS, MAX_JOB_THROWS } from "../../../../../lib/store/rows/jobs.ts";
import { type Causes, NOOR, type Scene } from "../scene.ts";

/** Receives a mail. @returns its summary. */
const receive = async (s: Scene) =>
  (await s.call("POST", `${s.mailbox}/messages`, {
    from: { address: "marta.oduya@lindenhof.example" },
    to: [{ address: NOOR }],
    text: "Hello Noor",
  })).message;
const erase = ({ call, tenant }: Scene, scope: string, ids: object) =>
  call("POST", "/v1/erasure-requests", { tenant_id: tenant, scope, reason: "asked", ...ids });
/** Erases a message in a store that refuses it, `times` times. */
async function eraseRefused(s: Scene, times: number): Promise<void> {
  const { id } = await receive(s), { kv, system } = s.w.first;
  kv.beforeCommit = (keys) => {
    if (keys.some((key) => key[1] === "mailbox") && times-- > 0) throw new Error("refused");
  };
  await erase(s, "message", { message_id: id });
  for (let tries = 1; tries < MAX_JOB_THROWS; tries++) {
    await s.w.jump(JOB_RETRY_MS);
    await s.w.done(system.sweep());
  }
}

export const jobs: Causes = {
  "erasure.completed": {
    "of a message": async (s) => erase(s, "message", { message_id: (await receive(s)).id }),
    "of a thread": async (s) => {
      const { thread_id } = await receive(s);
      await erase(s, "thread", { identity_id: s.identity, thread_id });
    },
    "of an identity": async (s) => {
      await receive(s);
      await erase(s, "identity", { identity_id: s.identity });
    },
    "some time after it was asked for": (s) => eraseRefused(s, 1),
    "for a tenant that may store no more": async (s) => {
      const { id } = await receive(s);
      await s.call("PATCH", `/v1/tenants/${s.tenant}`, { policy: { storage_quota_bytes: 1 } });
      await erase(s, "message", { message_id: id });
    },
  },
  "erasure.failed": {
    "in a store that refuses it": (s) => eraseRefused(s, MAX_JOB_THROWS),
  },
  "export.completed": {
    "of a tenant": (s) => s.call("POST", "/v1/exports", { tenant_id: s.tenant }),
  },
  "identity.deleted": {
    "with its mail": async (s) => {
      await receive(s);
      await s.call("DELETE", s.mailbox);
    },
  },
};
