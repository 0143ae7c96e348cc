/** An API with a type whose schema is easy to break. */
import assert from "node:assert/strict";
import { type Answer, type Api, type Json, world } from "../../../routes/api/support.ts";

export const TYPE = "invoice.paid";
export const BAD = { type: TYPE, data: { currency: "GBP" } };
const SCHEMA = {
  type: "object",
  additionalProperties: false,
  properties: {
    currency: { enum: ["EUR", "USD"] },
    lines: { items: { required: ["sku"] } },
    balances: { additionalProperties: { properties: { total: { type: "number" } } } },
  },
};

export async function scene(api: Api) {
  const w = await world(api);
  await api.call("PUT", `/v1/event-types/${TYPE}`, { key: w.platform, body: { schema: SCHEMA } });
  const send = (body: unknown, key = w.platform, path = "/v1/events"): Promise<Answer> =>
    api.call("POST", path, { key, body });
  /** All pages, oldest first. */
  async function list(key = w.platform, query = ""): Promise<Json[]> {
    const entries: Json[] = [];
    for (let cursor = "";;) {
      const { status, body, text } = await api.call(
        "GET",
        `/v1/rejected-events?limit=100&${query}${cursor}`,
        { key },
      );
      assert.equal(status, 200, text);
      entries.push(...body.data);
      if (body.next_cursor === null) return entries.reverse();
      cursor = `&cursor=${body.next_cursor}`;
    }
  }
  return { ...w, send, list };
}
