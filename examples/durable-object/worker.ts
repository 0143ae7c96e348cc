/** Routes `/shops/{tenant}/…` to that customer's Durable Object. It has no authentication: add yours. */
import type { Env } from "./shop.ts";

export { Shop } from "./shop.ts";

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    const [, root, tenant] = new URL(request.url).pathname.split("/");
    if (root !== "shops" || !tenant) return new Response("Try /shops/customer_42/outbox\n", { status: 404 });
    return await env.SHOP.getByName(tenant).fetch(request);
  },
};
