/**
 * Links to the documentation. An operator's open /docs in a new tab. A customer's open in a dialog: /docs has
 * neither its branding nor a place in a frame, and a new tab would not have the frame's session.
 */
import type { Html, Visitor } from "../table.ts";
import { hrefOf, type TopicName, TOPICS } from "./topics.ts";

function Link({ href, visitor, children }: { href: string; visitor: Visitor; children?: Html }): Html {
  return visitor.portal
    ? <a href={href} data-dialog>{children}</a>
    : (
      <a href={href} target="_blank" rel="noopener">
        {children}
        <span class="sr">(opens in a new tab)</span>
      </a>
    );
}

export function HelpLink({ topic, visitor }: { topic: TopicName; visitor: Visitor }): Html {
  const href = hrefOf(TOPICS[topic], visitor.portal);
  return href === null ? null : (
    <p class="help-link">
      <Link href={href} visitor={visitor}>Docs: {TOPICS[topic].text}</Link>
    </p>
  );
}
