/** The sections of an endpoint's settings. Each is one page with one form, which changes only the section's own parts. */
import { appliesTo } from "../../../../../actors/accounts/endpoints/settings/applicable.ts";
import type { TopicName } from "../../../help/topics.ts";
import { authPart } from "../form/auth.tsx";
import { filterPart } from "../form/filter.tsx";
import { headersPart } from "../form/headers.tsx";
import { labelParts } from "../form/labels.tsx";
import { type EndpointForm, type Part, partsFor } from "../form/part.ts";
import { plainPart, plainParts } from "../form/plain.tsx";
import { legacyPart, versionsPart } from "../form/signatures.tsx";
import { destinationPart, urlPart } from "../form/target.tsx";
import { tlsPart } from "../form/tls.tsx";
import { identitiesPart, typesPart } from "../form/types.tsx";

export interface Section {
  title: string;
  /** Its line in the list of the tab Advanced. Absent: it is one of `TABS`. */
  about?: string;
  parts: readonly Part[];
  /** What few endpoints need. It is folded until it is used. */
  rare?: { title: string; parts: readonly Part[]; help?: TopicName };
  help?: TopicName;
}

/** The name of the tab that lists all other pages. */
export const ADVANCED = "advanced";

/** Name → label. */
export const TABS: Readonly<Record<string, string>> = {
  general: "General",
  events: "Events",
  signing: "Secret",
  [ADVANCED]: "Advanced",
};

export const SECTIONS: Readonly<Record<string, Section>> = {
  general: {
    title: "General",
    parts: [urlPart, destinationPart, plainPart("description")],
    rare: { title: "External id and metadata", parts: labelParts },
  },
  events: {
    title: "Events",
    parts: [typesPart, filterPart, ...plainParts("channels"), identitiesPart],
  },
  delivery: {
    title: "Delivery",
    about: "Rate limit, ordering, timeout and retries",
    parts: [...plainParts("general", "description"), ...plainParts("retries")],
    rare: { title: "Verification and delivery control", parts: plainParts("receiver"), help: "challenge" },
    help: "retries",
  },
  request: {
    title: "Headers and body",
    about: "What each request contains",
    parts: [headersPart, ...plainParts("format", "svix_headers")],
    rare: { title: "Compatibility", parts: [plainPart("svix_headers")] },
  },
  authentication: {
    title: "Authentication",
    about: "A password, a token or OAuth2, besides the signature",
    parts: [authPart],
    help: "authentication",
  },
  certificates: {
    title: "Certificates",
    about: "Mutual TLS and trusted authorities",
    parts: [tlsPart],
    help: "authentication",
  },
  signing: {
    title: "Signatures",
    parts: [versionsPart],
    rare: { title: "Signature of a previous system", parts: [legacyPart] },
    help: "signatures",
  },
};

/** The section's parts that apply to the endpoint and are offered to the visitor. */
export const partsOf = (f: EndpointForm, name: string): Part[] =>
  partsFor(f, [...SECTIONS[name]!.parts, ...SECTIONS[name]!.rare?.parts ?? []]);

export const hasSection = (f: EndpointForm, name: string): boolean =>
  name === "signing" && appliesTo("secret", f.kind, f.row?.url) || partsOf(f, name).length > 0;

/** The path below the endpoint's page. */
export const sectionPath = (name: string): string => name === "general" ? "/settings" : `/settings/${name}`;
