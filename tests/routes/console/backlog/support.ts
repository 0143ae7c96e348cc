/** A tenant's endpoint on the manual clock, and its pages as a customer reads them in the portal. */
import assert from "node:assert/strict";
import { scene, URL } from "../../../actors/delivery/transform/support.ts";
import { Visitor } from "../support.ts";

export { URL };

type Scene = Parameters<Parameters<typeof scene>[0]>[0];

const plain = (html: string): string =>
  html.replace(/<\/?(b|time)\b[^>]*>/g, "").replace(/<[^>]*>/g, " ").replaceAll("&#39;", "'").replace(
    /\s+/g,
    " ",
  ).trim();

async function portalOf(s: Scene) {
  const { w, api, call, tenant, id } = s, visitor = new Visitor(api);
  await visitor.enter((await call("POST", `/v1/tenants/${tenant.id}/portal-links`, { mode: "manage" })).url);
  // No retry is due within a test, unless it sets another schedule.
  await call("PATCH", s.base, { retry_schedule: [3_600, 3_600] });
  async function read(path: string): Promise<string> {
    const { status, text } = await w.done(visitor.get(path));
    assert.equal(status, 200, text);
    return plain(/<main\b.*<\/main>/s.exec(text)![0]);
  }
  return {
    ...s,
    visitor,
    read,
    first: () => read(`/console/${tenant.id}`),
    own: () => read(`/console/endpoints/${id}`),
    /** Submits a form, and reads the page that it leads to. */
    async submit(path: string, fields: Record<string, string> = {}): Promise<string> {
      const { location, text } = await w.done(visitor.post(path, fields));
      assert.ok(location !== null, text);
      return await read(location);
    },
    /** Sends events that the receiver responds to with this status. */
    async send(events: number, status: number): Promise<void> {
      w.net.at(URL, status);
      await w.done(w.append(tenant, events));
      await w.advance(3_000);
    },
  };
}

export type Portal = Awaited<ReturnType<typeof portalOf>>;

export const inPortal = (body: (portal: Portal) => Promise<void>): () => Promise<void> =>
  scene(async (s) => await body(await portalOf(s)));
