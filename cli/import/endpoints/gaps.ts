/**
 * Gaps: the reasons why an endpoint's receiver would get more, or something else, than it gets from Svix. An endpoint
 * with a gap is kept disabled. A gap closes when the user supplies the missing part here. Pure.
 */
import { splitUserinfo } from "../../../lib/http/auth/userinfo.ts";
import { nameFault } from "../../../lib/http/endpoint_headers.ts";
import type { Json } from "../../api.ts";
import { shellWord } from "../../shell_word.ts";
import type { Problem } from "../report.ts";
import type { EndpointDetails, Feature } from "../source/endpoint_details.ts";
import { hasExpired, splitHeaders, type WantedEndpoint } from "./translate.ts";

/** Stands for our id of the endpoint in a `fix`, until it has one. */
export const WEBHOOK_ID = "WEBHOOK_ID";

export interface GapInput {
  row: Json;
  details: EndpointDetails;
  wanted: WantedEndpoint;
  /** As `/v1` shows it, with the credentials that this run leaves. Undefined before its first import. */
  here: Json | undefined;
  hasTransformation: boolean;
  /** The tenant's endpoints. */
  siblings: readonly Json[];
  /** Of the endpoint and of its application (`known_fields.ts`). */
  unknownFields: readonly string[];
}

const FEATURES: Record<Exclude<Feature, "oauth">, Problem & { isSupplied(input: GapInput): boolean }> = {
  transformation: {
    reason: "It has a transformation, whose code does not run here.",
    fix: `Rewrite it (PUT /v1/webhooks/${WEBHOOK_ID}/transformation)`,
    isSupplied: ({ hasTransformation }) => hasTransformation,
  },
  mtls: {
    reason: "It uses mutual TLS, and Svix does not show the key.",
    fix:
      `Set it (pylota-webhooks endpoints update ${WEBHOOK_ID} --client-certificate FILE --client-key FILE)`,
    isSupplied: ({ here }) => Boolean(here?.tls?.client_certificate),
  },
  ca: {
    reason: "It trusts a private certificate authority.",
    fix: `Set it (pylota-webhooks endpoints update ${WEBHOOK_ID} --ca FILE)`,
    isSupplied: ({ here }) => Boolean(here?.tls?.ca),
  },
};

/** Each `fix` is the start of a sentence. */
export const gapsOf = (input: GapInput): Problem[] => [
  ...secretGaps(input),
  ...headerGaps(input),
  ...featureGaps(input),
  ...audienceGaps(input),
  ...limitGaps(input),
];

function secretGaps({ details: { secret }, wanted }: GapInput): Problem[] {
  if (wanted.secret !== undefined) return [];
  const isAsymmetric = /^wh[sp]k1?_/.test(secret ?? "");
  const cause = secret === null
    ? "Svix does not show its secret to this token"
    : isAsymmetric
    ? "It signs with an asymmetric (Ed25519) key, which cannot be imported"
    : "Its secret is not 24 to 75 bytes in base64";
  return [{
    reason: `${cause}, so it has another secret here (pylota-webhooks endpoints secret ${WEBHOOK_ID}).`,
    fix: secret === null
      ? "Use a token that may read secrets"
      : `Rotate it to a whsec_ secret in Svix, have the customer verify with that secret${
        isAsymmetric ? " (the v1a signatures of their key end with the switch)" : ""
      },`,
  }];
}

function headerGaps({ details, here }: GapInput): Problem[] {
  if (details.headers === null) {
    return [{
      reason: "Svix does not show its headers to this token.",
      fix: "Use a token that may read them",
    }];
  }
  const { refused } = splitHeaders(details), hidden: string[] = [];
  for (const name of details.headers.sensitive.toSorted()) {
    const fault = nameFault(name.toLowerCase());
    if (fault === null) hidden.push(name);
    else refused.push([name, fault]);
  }
  const isMissing = (name: string): boolean =>
    !Object.hasOwn(here?.headers ?? {}, name.toLowerCase()) &&
    !(here?.auth && name.toLowerCase() === "authorization");
  return [
    ...hidden.filter(isMissing).map((name) => ({
      reason: `Svix does not show the value of its header ${name}.`,
      fix: `Set it (pylota-webhooks endpoints update ${WEBHOOK_ID} --header ${shellWord(`${name}: VALUE`)})`,
    })),
    ...refused.filter(([name]) => isMissing(name)).map(([name, why]) => ({
      reason: `Its header ${name} cannot be sent: ${why}.`,
      fix: "Change or remove the header in Svix",
    })),
  ];
}

function featureGaps(input: GapInput): Problem[] {
  const { features, unknownFeatures } = input.details;
  const gaps: Problem[] = features.flatMap((name) =>
    name === "oauth" ? oauthGaps(input) : FEATURES[name].isSupplied(input) ? [] : [FEATURES[name]]
  );
  // Missing credentials make deliveries fail. A missing transformation could disclose data.
  if (unknownFeatures.includes("transformation") && !input.hasTransformation) {
    gaps.push({
      reason: "Svix does not tell this token whether it has a transformation.",
      fix: "Use a token that may read transformations",
    });
  }
  return gaps;
}

/** Svix's extra parameters that have an option of their own here. */
const PARAM_OPTIONS = new Map([["audience", "--audience TEXT"], ["scope", "--scopes SCOPES"]]);

function oauthGaps({ details: { oauth }, here }: GapInput): Problem[] {
  if (here?.auth?.type === "oauth2") return [];
  const { grantType, authMethod, extraParams = [], extraHeaders = [] } = oauth ?? {};
  const unsupported = [
    grantType && grantType !== "clientCredentials" && `the grant ${grantType}`,
    extraParams.includes("grant_type") && "its own grant_type",
    authMethod && !/^clientSecret(Basic|Post)$/.test(authMethod) && `the login ${authMethod}`,
    extraHeaders.length > 0 && `extra headers (${extraHeaders.join(", ")})`,
  ].filter(Boolean);
  const options = extraParams.filter((name) => !/^(grant_type|client_id|client_secret)$/.test(name))
    .map((name) => PARAM_OPTIONS.get(name) ?? `--token-param ${shellWord(`${name}=VALUE`)}`);
  const command = [
    `pylota-webhooks endpoints update ${WEBHOOK_ID} --token-url URL --client-id ID --client-secret-file FILE`,
    ...options,
  ].join(" ");
  if (unsupported.length === 0) {
    return [{
      reason: "It uses OAuth, and Svix does not show the client's secret.",
      fix: `Set it (${command})`,
    }];
  }
  return [{
    reason: `It uses OAuth with ${unsupported.join(" and ")}, which this service does not support.`,
    fix:
      `Get a client for the client credentials grant that needs only a secret or a client certificate, and set it (${command})`,
  }];
}

function audienceGaps({ row, wanted, here, siblings }: GapInput): Problem[] {
  const gaps: Problem[] = [];
  if ([row.eventTypes ?? row.filterTypes, row.channels].some((list) => list?.length === 0)) {
    gaps.push({
      reason: "Its list of event types or channels is empty, which would mean all of them here.",
      fix: "Fill or remove the list in Svix",
    });
  }
  const target = splitUserinfo(wanted.url)?.url ?? wanted.url;
  const twin = siblings.find(({ svix_id, url, enabled }) => svix_id === null && enabled && url === target);
  if (twin !== undefined && !here?.enabled) {
    gaps.push({
      reason: `The endpoint ${twin.id} has the same URL, so the receiver would get messages twice.`,
      fix: "Delete that one",
    });
  }
  return gaps;
}

/** Limits in Svix that the service has no setting for, or does not know. */
function limitGaps({ row, unknownFields }: GapInput): Problem[] {
  const gaps: Problem[] = unknownFields.map((field) => ({
    reason: `Svix has the field ${field} for it, which is unknown to this import and may limit what it gets.`,
    fix: `Look it up in Svix's documentation. If it is harmless, pass --accept ${shellWord(field)}`,
  }));
  if (row.channelsQuery) {
    gaps.push({
      reason: `Its channelsQuery is not supported, so it would get other channels too: ${row.channelsQuery}.`,
      fix: "Replace the query with a list of channels in Svix",
    });
  }
  if (row.expiry) {
    gaps.push({
      reason: hasExpired(row)
        ? `It has expired in Svix at ${row.expiry}.`
        : `It expires in Svix at ${row.expiry}, and an endpoint here does not expire.`,
      fix: "Delete it in Svix or remove its expiry,",
    });
  }
  if (row.otherSettings?.length > 0) {
    gaps.push({
      reason: `It has settings that Svix's API does not show: ${row.otherSettings.join(", ")}.`,
      fix: `Set them here (pylota-webhooks endpoints update ${WEBHOOK_ID}), enable it,`,
    });
  }
  return gaps;
}
