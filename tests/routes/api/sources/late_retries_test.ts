/** A provider's own retry is accepted once, whether or not it renews its timestamp. A replay is never a new event. */
import assert from "node:assert/strict";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { OURS, type sceneOf, sourceOf, vectorOf, withScene } from "./support.ts";

type Scene = Awaited<ReturnType<typeof sceneOf>>;

interface Retrying {
  provider: string;
  idHeader: string;
  /** After the first attempt. */
  lastRetryMs: number;
  bodyOf(event: number, sentAt: number): object;
}

const LINEAR: Retrying = {
  provider: "linear",
  idHeader: "linear-delivery",
  lastRetryMs: 7 * HOUR_MS + MINUTE_MS,
  bodyOf: (id, webhookTimestamp) => ({ type: "Issue", action: "create", data: { id }, webhookTimestamp }),
};
const ZOOM: Retrying = {
  provider: "zoom",
  idHeader: "x-zm-request-id",
  lastRetryMs: 85 * MINUTE_MS,
  bodyOf: (event_ts) => ({ event: "meeting.started", event_ts }),
};
const ZENDESK: Retrying = {
  provider: "zendesk",
  idHeader: "x-zendesk-webhook-invocation-id",
  lastRetryMs: 6 * MINUTE_MS,
  bodyOf: () => ({ text: "the same for each ticket" }),
};

/** Its result is the status of a refusal, or whether the request was a duplicate. */
async function senderTo(s: Scene, { provider, idHeader, bodyOf }: Retrying) {
  const { url, sign } = await sourceOf(s, vectorOf(provider));
  return async (event: number, ageMs: number, id: string | null = `d${event}`): Promise<number | boolean> => {
    const sentAt = s.w.now() - ageMs, body = JSON.stringify(bodyOf(event, sentAt));
    const { status, text } = await s.post(url, body, { ...id && { [idHeader]: id }, ...sign(body, sentAt) });
    return status === 200 ? JSON.parse(text).duplicate : status;
  };
}

Deno.test(
  "sources: a provider's last retry arrives once, with its first time or with a new one",
  withScene(async (s: Scene) => {
    for (const one of [LINEAR, ZOOM, ZENDESK]) {
      const send = await senderTo(s, one), late = one.lastRetryMs;
      assert.deepEqual(
        [
          await send(1, late),
          await send(1, late),
          await send(1, 0),
          await send(2, late),
          await send(3, 3 * late),
        ],
        [false, true, true, false, 401],
        one.provider,
      );
    }
  }),
);

Deno.test(
  "sources: a late replay with another id or without one is a duplicate, also of a retry and at the same time",
  withScene(async (s: Scene) => {
    for (const one of [LINEAR, ZOOM]) {
      const send = await senderTo(s, one), late = one.lastRetryMs;
      assert.deepEqual([await send(1, late), await send(1, late, "forged"), await send(1, late, null)], [
        false,
        true,
        true,
      ]);
      assert.deepEqual([await send(1, 0), await send(1, 0, "forged")], [true, true]);
      assert.deepEqual((await Promise.all(["a", "b", null].map((id) => send(2, late, id)))).sort(), [
        false,
        true,
        true,
      ]);
    }
    assert.equal((await s.events()).length, 4);
  }),
);

Deno.test(
  "sources: no refusal asks for a wait of a minute, after which Zendesk would not retry",
  withScene(async (s: Scene) => {
    const { url } = await s.ok("POST", `${OURS}/sources`, { name: "zendesk", provider: "zendesk" });
    const { status, headers } = await s.post(url, "{}", {}), waitS = Number(headers.get("retry-after"));
    assert.equal(status, 503);
    assert.ok(waitS > 0 && waitS < 60, String(waitS));
  }),
);

Deno.test(
  "sources: the retry of a message is a duplicate where the provider gives its request no id",
  withScene(async (s: Scene) => {
    const value = (list: string) => (id: string) => ({
      entry: [{ changes: [{ value: { [list]: [{ id }] } }] }],
    });
    const cases: [provider: string, bodyOf: (id: string) => object][] = [
      ["meta", value("messages")],
      ["meta", value("statuses")],
      ["meta", (mid) => ({ entry: [{ messaging: [{ message: { mid } }] }] })],
      ["postmark", (MessageID) => ({ MessageID, FromFull: { Email: "ada@example.com" } })],
    ];
    for (const [i, [provider, bodyOf]] of cases.entries()) {
      const { url, sign } = await sourceOf(s, vectorOf(provider), `s${i}`), duplicates: boolean[] = [];
      for (const body of ["a", "b", "a"].map((id) => JSON.stringify(bodyOf(id)))) {
        duplicates.push(JSON.parse((await s.post(url, body, sign(body))).text).duplicate);
      }
      assert.deepEqual(duplicates, [false, false, true], provider);
    }
  }),
);
