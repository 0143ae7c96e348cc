/** The settings page of an application that embeds the portal, with the snippet of `docs/guides/portal.md`. */
export const applicationPage = (portalUrl: string): string =>
  `<!doctype html>
<style>
  body { margin: 0; display: grid; grid-template-columns: 170px 1fr; font: 14px sans-serif; color: #1c2430 }
  nav { min-height: 100vh; padding: 24px 12px; background: #12312e; color: #c5dad7 }
  nav > * { display: block; padding: 9px 12px; border-radius: 6px }
  nav > b { margin-bottom: 12px; font-size: 17px; color: white }
  nav > :last-child { background: #0f766e; color: white }
  main { padding: 16px 20px }
</style>
<nav><b>Acme Shop</b><a>Orders</a><a>Products</a><a>Billing</a><a>Webhooks</a></nav>
<main>
  <iframe data-portal src="${portalUrl}" title="Webhooks" allow="clipboard-write" referrerpolicy="origin"
    width="100%" height="650" frameborder="0"></iframe>
  <script async src="${new URL("/console/assets/embed.js", portalUrl)}"></script>
</main>`;
