/**
 * The table of providers: one row for each kind of request that a named provider sends. Its facts come from the
 * providers' packages and documentation, and none from `lib/sources/`.
 */
import * as commerce from "../senders/commerce.ts";
import * as messaging from "../senders/messaging.ts";
import * as secrets from "../senders/secrets.ts";
import * as work from "../senders/work.ts";
import type { Row } from "./row.ts";

const STANDARD = {
  provider: "standard",
  secret: secrets.whsec,
  type: "invoice.paid",
  expires: true,
  verifiesWith: "both",
} as const;
const GITHUB = { provider: "github", type: "issues.opened" };
const SHOPIFY = { provider: "shopify", package: "@shopify/shopify-api@15.2.0" };
const SLACK = {
  provider: "slack",
  package: "@slack/bolt@5.2.0",
  expires: true,
  readsResponse: true,
} as const;
const GITLAB = { provider: "gitlab", package: null, type: "push" };
const GITLAB_SIGNED = {
  ...GITLAB,
  handler: "gitlab_signed",
  sender: work.gitlabSigned,
  secret: secrets.whsec,
  expires: true,
} as const;
const HUBSPOT = {
  provider: "hubspot",
  package: "@hubspot/api-client@14.0.1",
  secret: secrets.uuid,
  type: "contact.propertyChange",
  hasNoId: true,
  expires: true,
} as const;
const TWILIO = {
  provider: "twilio",
  package: "twilio@6.4.1",
  handler: "twilio_auth_token",
  sender: messaging.twilioFormWith("sha1"),
  type: "received",
  hasNoId: true,
  readsResponse: true,
} as const;
const TWILIO_SHA256 = {
  ...TWILIO,
  handler: "twilio_shared_key",
  sender: messaging.twilioFormWith("sha256"),
  secret: secrets.base64,
};
const MAILGUN = {
  provider: "mailgun",
  package: null,
  signedText: messaging.MAILGUN_TOKEN,
  verifiesWith: "second",
} as const;
const ADYEN = {
  provider: "adyen",
  package: "@adyen/api-library@32.3.0",
  secret: secrets.hex64,
  readsResponse: true,
} as const;
const POLAR = {
  provider: "polar",
  package: "@polar-sh/sdk@1.0.1",
  type: "order.paid",
  expires: true,
  verifiesWith: "both",
} as const;
const POLAR_DECODED = {
  ...POLAR,
  handler: "polar_decoded_key",
  sender: commerce.polarDecodedKey,
  secret: secrets.whsec,
};
const POLAR_TEXT = {
  ...POLAR,
  handler: "polar_text_key",
  sender: commerce.polarTextKey,
  secret: secrets.after("whsec_"),
};

/** By the name of the row's tenant, which is also the path of its handler. */
export const ROWS: Record<string, Row> = {
  stripe: {
    provider: "stripe",
    package: "stripe@23.4.0",
    sender: commerce.stripe,
    secret: secrets.after("whsec_"),
    type: "invoice.paid",
    expires: true,
    verifiesWith: "both",
  },
  standard: { ...STANDARD, package: "standardwebhooks@1.4.2", sender: work.standard },
  svix: { ...STANDARD, package: "svix@2.12.0", handler: "svix", sender: work.svix },
  github: { ...GITHUB, package: "@octokit/webhooks@14.4.0", sender: work.github },
  github_form: {
    ...GITHUB,
    package: "@octokit/webhooks-methods@6.0.0",
    handler: "github_form",
    sender: work.githubForm,
  },
  shopify: { ...SHOPIFY, sender: commerce.shopify, type: "orders/create" },
  shopify_events: {
    ...SHOPIFY,
    handler: "shopify_events",
    sender: commerce.shopifyEvents,
    type: "Product.update",
  },
  slack: { ...SLACK, sender: messaging.slack, type: "app_mention" },
  slack_form: { ...SLACK, sender: messaging.slackForm, type: "block_actions" },
  gitlab_token: { ...GITLAB, handler: "gitlab_token", sender: work.gitlabToken, signedText: null },
  gitlab_signing_token: GITLAB_SIGNED,
  gitlab_both_token_first: { ...GITLAB_SIGNED, otherSecret: { format: secrets.hex32, index: 0 } },
  gitlab_both_token_second: { ...GITLAB_SIGNED, otherSecret: { format: secrets.hex32, index: 1 } },
  jira: { provider: "jira", package: null, sender: work.jira, type: "jira:issue_created" },
  paddle: {
    provider: "paddle",
    package: "@paddle/paddle-node-sdk@3.10.0",
    sender: commerce.paddle,
    secret: secrets.after("pdl_ntfset_01hv8wptq8987qeep44cyrewp9_"),
    type: "customer.created",
    expires: true,
  },
  postmark: {
    provider: "postmark",
    package: null,
    sender: messaging.postmark,
    secret: secrets.after("postmark:"),
    type: "Open",
    signedText: null,
  },
  telegram: {
    provider: "telegram",
    package: null,
    sender: messaging.telegram,
    secret: secrets.token,
    type: "message",
    signedText: null,
  },
  typeform: { provider: "typeform", package: null, sender: work.typeform, type: "form_response" },
  linear: {
    provider: "linear",
    package: "@linear/sdk@104.2.0",
    sender: work.linear,
    secret: secrets.after("lin_wh_"),
    type: "Issue.create",
    expires: true,
    // The package checks the signature first, which it would refuse with "Invalid webhook signature".
    lateRefusal: "Invalid webhook timestamp",
  },
  square: {
    provider: "square",
    package: "square@46.0.0",
    sender: commerce.square,
    secret: secrets.token,
    type: "payment.updated",
  },
  woocommerce: {
    provider: "woocommerce",
    package: null,
    sender: commerce.woocommerce,
    type: "order.created",
    hasNoId: true,
  },
  meta: {
    provider: "meta",
    package: null,
    sender: messaging.meta,
    type: "whatsapp_business_account.messages",
    hasNoId: true,
  },
  zoom: {
    provider: "zoom",
    package: "@zoom/rivet@0.4.0",
    sender: messaging.zoom,
    secret: secrets.token,
    type: "meeting.started",
    hasNoId: true,
    expires: true,
  },
  notion: {
    provider: "notion",
    package: "@notionhq/client@5.26.0",
    sender: work.notion,
    secret: secrets.after("secret_"),
    type: "page.created",
  },
  zendesk: {
    provider: "zendesk",
    package: null,
    sender: work.zendesk,
    secret: secrets.base64,
    type: "zen:event-type:ticket.created",
    expires: true,
  },
  hubspot_v3_and_v1: { ...HUBSPOT, sender: work.hubspotWith("v1") },
  hubspot_v3_and_v2: { ...HUBSPOT, sender: work.hubspotWith("v2") },
  twilio_sha1: TWILIO,
  twilio_sha256: TWILIO_SHA256,
  // An account that moves to a SharedKey gets requests of both kinds, and the package picks the secret by a header.
  twilio_sha1_beside_shared_key: { ...TWILIO, otherSecret: { format: secrets.base64, index: 0 } },
  twilio_sha256_beside_token: { ...TWILIO_SHA256, otherSecret: { format: secrets.hex32, index: 0 } },
  twilio_json: {
    ...TWILIO,
    sender: messaging.twilioJson,
    type: "com.twilio.messaging.inbound-message.received",
  },
  mailgun: { ...MAILGUN, sender: messaging.mailgun, type: "delivered" },
  mailgun_route: {
    ...MAILGUN,
    handler: "mailgun_route",
    sender: messaging.mailgunRoute,
    type: "event",
    hasNoId: true,
  },
  adyen_payment: {
    ...ADYEN,
    handler: "adyen_payment",
    sender: commerce.adyenPayment,
    type: "AUTHORISATION",
    verifiesWith: "second",
  },
  adyen_platform: {
    ...ADYEN,
    handler: "adyen_platform",
    sender: commerce.adyenPlatform,
    type: "balancePlatform.accountHolder.created",
    hasNoId: true,
  },
  sendgrid: {
    provider: "sendgrid",
    package: "@sendgrid/eventwebhook@8.0.0",
    sender: messaging.sendgrid,
    secret: secrets.publicKey,
    type: "processed",
    hasNoId: true,
    verifiesWith: "second",
  },
  polar_decoded_key: POLAR_DECODED,
  polar_text_key: POLAR_TEXT,
  polar_decoded_key_as_standard: { ...POLAR_DECODED, provider: "standard" },
  polar_text_key_as_standard: { ...POLAR_TEXT, provider: "standard" },
};
