/** What an application pastes to embed the portal. The console shows it, and the guide has the same text. */

export const PORTAL_LINK_SNIPPET = `const { url } = await hooks.portal(
  customer.id,
  { mode: "manage", actor: user.email },
);`;

/** With `referrerpolicy`, a frame on an origin that is not allowed can name that origin. */
export const portalSnippet = (consoleUrl: string): string =>
  `<iframe data-portal src="PORTAL_URL" title="Webhooks"
  allow="clipboard-write" referrerpolicy="origin"
  width="100%" height="650" frameborder="0"></iframe>
<script async src="${consoleUrl}/console/assets/embed.js"></script>`;
