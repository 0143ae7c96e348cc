/** The sections of an endpoint's settings. Each is one page with one form, which changes only the section's own parts. */
import type { TopicName } from "../../../help/topics.ts";
import { authPart } from "../form/auth.tsx";
import { filterPart } from "../form/filter.tsx";
import { headersPart } from "../form/headers.tsx";
import { labelParts } from "../form/labels.tsx";
import type { Part } from "../form/part.ts";
import { plainPart, plainParts } from "../form/plain.tsx";
import { legacyPart, versionsPart } from "../form/signatures.tsx";
import { destinationPart, urlPart } from "../form/target.tsx";
import { tlsPart } from "../form/tls.tsx";
import { identitiesPart, typesPart } from "../form/types.tsx";

export interface Section {
  title: string;
  parts: readonly Part[];
  /** What few endpoints need. It is folded until it is used. */
  rare?: { title: string; parts: readonly Part[]; help?: TopicName };
  help?: TopicName;
}

export const SECTIONS: Readonly<Record<string, Section>> = {
  general: {
    title: "General",
    parts: [urlPart, destinationPart, plainPart("description")],
    rare: { title: "External id and metadata", parts: labelParts },
  },
  events: {
    title: "Subscription",
    parts: [typesPart, filterPart, ...plainParts("channels"), identitiesPart],
  },
  delivery: {
    title: "Delivery",
    parts: [...plainParts("general", "description"), ...plainParts("retries")],
    rare: { title: "Verification and delivery control", parts: plainParts("receiver"), help: "challenge" },
    help: "retries",
  },
  request: {
    title: "Headers and body",
    parts: [headersPart, ...plainParts("format", "svix_headers")],
    rare: { title: "Compatibility", parts: [plainPart("svix_headers")] },
  },
  authentication: { title: "Authentication", parts: [authPart], help: "authentication" },
  certificates: { title: "Certificates", parts: [tlsPart], help: "authentication" },
  signing: {
    title: "Signatures",
    parts: [versionsPart],
    rare: { title: "Signature of a previous system", parts: [legacyPart] },
    help: "signatures",
  },
};

/** The path below the endpoint's page. */
export const sectionPath = (name: string): string => name === "general" ? "/settings" : `/settings/${name}`;
