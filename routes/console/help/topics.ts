/** Where the help links of console and portal lead. A test checks that each page and anchor exists. */

export interface Topic {
  /** The link's text. */
  text: string;
  /** The operator's guide, below `/docs/`. */
  guide: string;
  /** The anchor on the portal's help page (`page.tsx`). Absent: the portal has no link. */
  portal?: string;
}

export const TOPICS = {
  signatures: {
    text: "Signature verification",
    guide: "guides/receive-and-verify#signature-verification",
    portal: "signature-verification",
  },
  rotation: {
    text: "Secret rotation",
    guide: "guides/receive-and-verify#rotate-the-signing-secret",
    portal: "rotate-the-signing-secret",
  },
  challenge: {
    text: "Respond to a challenge",
    guide: "guides/receive-and-verify#respond-to-a-challenge",
    portal: "respond-to-a-challenge",
  },
  failures: {
    text: "Why an attempt failed",
    guide: "guides/receive-and-verify#why-an-attempt-failed",
    portal: "why-an-attempt-failed",
  },
  retries: {
    text: "Retries and backoff",
    guide: "guides/retries#retry-schedule",
    portal: "retries-and-backoff",
  },
  filters: { text: "Filter syntax", guide: "guides/filters#filter-syntax", portal: "filter-syntax" },
  transformations: { text: "Transformations", guide: "guides/transformations", portal: "transformations" },
  authentication: { text: "Authentication", guide: "guides/authentication" },
  eventTypes: { text: "Event types", guide: "guides/event-types" },
  branding: { text: "Branding and embedding", guide: "guides/portal#branding" },
  sources: { text: "Sources", guide: "guides/sources" },
  outbox: { text: "Transactional outbox", guide: "guides/postgres" },
} as const satisfies Record<string, Topic>;

export type TopicName = keyof typeof TOPICS;

export const HELP_PATH = "/console/help";

/** Null: this visitor's documentation does not cover the topic. */
export function hrefOf({ guide, portal }: Topic, inPortal: boolean): string | null {
  if (!inPortal) return `/docs/${guide}`;
  return portal === undefined ? null : `${HELP_PATH}?section=${portal}`;
}
