/** Signed requests of each provider. Python's `hmac` computed the signatures, so they do not depend on our code. */
export const SIGNED_AT = 1_790_000_000_000;

export const VECTORS = [
  {
    provider: "stripe",
    secret: "whsec_abc",
    body: '{\n  "id": "evt_1",\n  "type": "invoice.paid"\n}',
    signature: {
      "stripe-signature": "t=1790000000,v1=303f2e0af27b6eece0e7291ad69a02225bef14538156f7c26efbca3c9f02657d",
    },
    id: "evt_1",
    type: "invoice.paid",
  },
  {
    provider: "github",
    secret: "pässword",
    body: '{"action":"opened"}',
    signature: {
      "x-hub-signature-256": "sha256=439c484ce51118fb24fe52d8650bcfd28e83cecb4118c7950872a6d361548502",
      "x-hub-signature": "sha1=e5f55f8f2d92b59043918fe9788ad9bc76edeac4",
    },
    headers: {
      "x-github-event": "issues",
      "x-github-delivery": "d-1",
    },
    id: "d-1",
    type: "issues.opened",
  },
  {
    provider: "shopify",
    secret: "shh",
    body: '{"id":7}',
    signature: {
      "x-shopify-hmac-sha256": "dJlpCBQcUxD/pobTolrZ8tq+EOukdvnQTDYPKpyZwAA=",
    },
    headers: {
      "x-shopify-topic": "orders/paid",
      "x-shopify-event-id": "e-1",
      "x-shopify-webhook-id": "w-1",
    },
    id: "w-1",
    type: "orders/paid",
  },
  {
    provider: "shopify",
    secret: "shh",
    body: '{"id":7}',
    signature: {
      "shopify-hmac-sha256": "dJlpCBQcUxD/pobTolrZ8tq+EOukdvnQTDYPKpyZwAA=",
    },
    headers: {
      "shopify-topic": "Product",
      "shopify-action": "update",
      "shopify-webhook-id": "w-1",
    },
    id: "w-1",
    type: "Product.update",
  },
  {
    provider: "slack",
    secret: "8f74",
    body: '{"type":"event_callback","event_id":"Ev1","event":{"type":"app_mention"}}',
    signature: {
      "x-slack-signature": "v0=6073d60a625700e8d129c851866357595a68fd98da372e07a16bcfe2ecb6f38d",
      "x-slack-request-timestamp": "1790000000",
    },
    id: "Ev1",
    type: "app_mention",
  },
  {
    provider: "standard",
    secret: "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX",
    body: '{"type":"user.created"}',
    signature: {
      "webhook-id": "msg_$&",
      "webhook-timestamp": "1790000000",
      "webhook-signature": "v1,t8yhm1805TK/BYybOzvOnPldVhEE/+NJQdnXFBpdVRY=",
      "svix-id": "msg_$&",
      "svix-timestamp": "1790000000",
      "svix-signature": "v1,t8yhm1805TK/BYybOzvOnPldVhEE/+NJQdnXFBpdVRY=",
    },
    id: "msg_$&",
    type: "user.created",
  },
  {
    provider: "custom",
    custom: {
      header: "X-Sig",
      value: "ts={timestamp};h1={base64}",
      signs: "{timestamp}:{body}",
      algorithm: "sha512",
      id_field: "n",
      type_field: "meta.kind",
    },
    secret: "k",
    body: '{"n":9007199254740993,"meta":{"kind":"sale made"}}',
    signature: {
      "x-sig":
        "ts=1790000000000;h1=UTD8Ugmz9Ac8xQsQi4D2HIFjd11bPYW66iRAuBIOxvqUKIcLKoSUa41DXsjV2Xflj50l2yAMoHLPy2cA12Oo0A==",
    },
    id: "9007199254740993",
    type: "sale_made",
  },
  {
    provider: "custom",
    custom: {
      header: "Authorization",
      value: "Bearer {secret}",
      id_header: "X-Id",
      forward_headers: [
        "X-Zone",
      ],
    },
    secret: "to$&ken",
    body: "<a/>",
    signature: {
      authorization: "Bearer to$&ken",
    },
    headers: {
      "x-id": "9",
      "x-zone": "eu",
    },
    id: "9",
    type: "event",
  },
];
