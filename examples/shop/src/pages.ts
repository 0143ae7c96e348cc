/** The shop's two pages. */
import { type Order, PRICES } from "./orders.ts";

const escape = (text: string): string => text.replace(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`);

function layout(title: string, user: string, content: string): string {
  const link = (name: string, href: string) =>
    `<a href="${href}" aria-current="${name === title}">${name}</a>`;
  return `<!doctype html><html lang="en"><meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>${title} · Roastery</title><link rel="stylesheet" href="/shop.css">
    <header>
      <strong>Roastery</strong>
      <nav>${link("Orders", "/")}${link("Webhooks", "/webhooks")}</nav>
      <span>${escape(user)}</span>
    </header>
    <main><h1>${title}</h1>${content}</main></html>`;
}

export function ordersPage(user: string, orders: Order[]): string {
  const options = [...PRICES.keys()].map((item) => `<option>${escape(item)}</option>`);
  const rows = orders.map(({ id, item, cents, paid }) => {
    const status = paid
      ? "Paid"
      : `<form method="post" action="/orders/${id}/pay"><button>Pay</button></form>`;
    return `<tr><td>${id}<td>${escape(item)}<td>€${(cents / 100).toFixed(2)}<td>${status}`;
  });
  const content = `
    <form method="post" action="/orders">
      <select name="item" aria-label="Item">${options.join("")}</select> <button>Place order</button>
    </form>
    <table>
      <tr><th>Order<th>Item<th>Price<th>Status
      ${rows.join("") || '<tr><td colspan="4">You have no orders yet.'}
    </table>`;
  return layout("Orders", user, content);
}

/** The script fits the frame to its content, gives it the page's light or dark mode, and keeps its page in `?page=`. */
export function webhooksPage(user: string, portalUrl: string): string {
  const content = `
    <iframe data-portal data-url-param="page" src="${escape(portalUrl)}" title="Webhooks"
      allow="clipboard-write" referrerpolicy="origin" width="100%" height="650" frameborder="0"></iframe>
    <script async src="${escape(new URL("assets/embed.js", portalUrl).href)}"></script>`;
  return layout("Webhooks", user, content);
}
