/**
 * Signed requests of each provider. Python's `hmac` and OpenSSL computed the signatures, so they do not depend on our code.
 * `url` is the one that was signed. `signedInBody` lists the texts of the body that a signature inside it covers.
 * `toleranceMs` is how old the request may be if that is not 300 s for a Unix timestamp in `signature`. Null: any age.
 */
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
    provider: "gitlab",
    secret: "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX",
    body: '{"object_kind":"merge_request","object_attributes":{"action":"open"}}',
    signature: {
      "webhook-id": "k-1",
      "webhook-timestamp": "1790000000",
      "webhook-signature": "v1,1rN2CnZ+QEOWKDvZWMeiEaMJav6Tbq4zZM6nDZY6YRs=",
    },
    headers: {
      "x-gitlab-event": "Merge Request Hook",
      "idempotency-key": "k-1",
    },
    id: "k-1",
    type: "merge_request.open",
  },
  {
    provider: "gitlab",
    secret: "plain token",
    body: '{"object_kind":"push"}',
    signature: {
      "x-gitlab-token": "plain token",
    },
    headers: {
      "idempotency-key": "k-2",
    },
    id: "k-2",
    type: "push",
  },
  {
    provider: "jira",
    secret: "k",
    body: '{"webhookEvent":"jira:issue_created"}',
    signature: {
      "x-hub-signature": "sha256=4a0f8425c5642aafa89f865af933579af16ba1becbbb0f92f8cdd58be5381313",
    },
    headers: {
      "x-atlassian-webhook-identifier": "77",
    },
    id: "77",
    type: "jira:issue_created",
  },
  {
    provider: "paddle",
    secret: "pdl_ntfset_1",
    body: '{"event_id":"evt_1","event_type":"transaction.paid"}',
    signature: {
      "paddle-signature": "ts=1790000000;h1=4d48b4ec38c06d61f166e001ec613154c4fa54c7803f8fb8790e2826a95def73",
    },
    id: "evt_1",
    type: "transaction.paid",
  },
  {
    provider: "postmark",
    secret: "user:pä:ss",
    body: '{"RecordType":"Bounce"}',
    signature: {
      authorization: "Basic dXNlcjpww6Q6c3M=",
    },
    headers: {
      "x-pm-webhook-trace-id": "t-1",
    },
    id: "t-1",
    type: "Bounce",
  },
  {
    provider: "telegram",
    secret: "tg_token",
    body: '{"update_id":5,"callback_query":{"id":"9"}}',
    signature: {
      "x-telegram-bot-api-secret-token": "tg_token",
    },
    id: "5",
    type: "callback_query",
  },
  {
    provider: "typeform",
    secret: "k",
    body: '{"event_id":"e1","event_type":"form_response"}',
    signature: {
      "typeform-signature": "sha256=rvgEsZPgftSKPiAikfNh+qn8yNU68wXIHPIWl/PIRMY=",
    },
    id: "e1",
    type: "form_response",
  },
  {
    provider: "linear",
    secret: "lin_wh_1",
    body: '{"action":"create","type":"Issue","webhookTimestamp":1790000000000}',
    signature: {
      "linear-signature": "4a239ddf6bb84efa24c83469e53ab552e7e8b3231ff39f421a02fe8ccf154d0c",
    },
    toleranceMs: 8 * 3_600_000,
    headers: {
      "linear-delivery": "d-1",
      "linear-event": "Issue",
    },
    id: "d-1",
    type: "Issue.create",
  },
  {
    provider: "square",
    secret: "k",
    body: '{"event_id":"e1","type":"payment.created"}',
    signature: {
      "x-square-hmacsha256-signature": "W1K8BmC7dNjkYhAAwgEO2PY0d1+oi2nkwGbN3RI1UuQ=",
      "x-square-signature": "HClmJeg0b5S5cesXpYE+UuWD+bE=",
    },
    url: "https://hooks.example.com/in?a=%3A",
    headers: {
      "square-environment": "Sandbox",
    },
    id: "e1",
    type: "payment.created",
  },
  {
    provider: "woocommerce",
    secret: "k",
    body: '{"id":7,"webhook_id":3}',
    signature: {
      "x-wc-webhook-signature": "ZJ3Q8ZAl4GyPjs5EnVuNKNoc8AZk5vZKExWaLjyNNLM=",
    },
    headers: {
      "x-wc-webhook-topic": "order.created",
      "x-wc-webhook-delivery-id": "d-1",
    },
    id: "d-1",
    type: "order.created",
  },
  {
    provider: "meta",
    secret: "k",
    body: '{"object":"page","entry":[{"changes":[{"field":"feed"}]}]}',
    signature: {
      "x-hub-signature-256": "sha256=8351af155f17c70f5ab764f6aa55428c3d032e41ada5ae890ba2adf44ab59cf5",
    },
    type: "page.feed",
  },
  {
    provider: "zoom",
    secret: "k",
    body: '{"event":"meeting.started"}',
    signature: {
      "x-zm-signature": "v0=9e8b4b358d7df5afb96529f204dc9f682b067a9187b0960e2e9c6225f66f8c81",
      "x-zm-request-timestamp": "1790000000",
    },
    toleranceMs: 2 * 3_600_000,
    headers: {
      "x-zm-request-id": "r-1",
    },
    id: "r-1",
    type: "meeting.started",
  },
  {
    provider: "notion",
    secret: "secret_1",
    body: '{"id":"n1","type":"page.created"}',
    signature: {
      "x-notion-signature": "sha256=708ad453f8c8f759c32887058a69923953d9df4670b76e99e296fc890f8d6cb9",
    },
    id: "n1",
    type: "page.created",
  },
  {
    provider: "zendesk",
    secret: "k",
    body: '{"id":1,"type":"zen:event-type:ticket.created"}',
    signature: {
      "x-zendesk-webhook-signature": "02fNb5wvipY8hUos3dUb+zgKXseeetWW8Zl/mCdOZeY=",
      "x-zendesk-webhook-signature-timestamp": "2026-09-21T14:13:20Z",
    },
    toleranceMs: 900_000,
    headers: {
      "x-zendesk-webhook-invocation-id": "i-1",
    },
    id: "i-1",
    type: "zen:event-type:ticket.created",
  },
  {
    provider: "hubspot",
    secret: "k",
    body: '[{"eventId":3,"subscriptionType":"contact.creation"}]',
    signature: {
      "x-hubspot-signature-v3": "zDh9RxnJvJpG3EOtGYaD9wEOh6nskQAfsZ3dp3SNOWo=",
      "x-hubspot-request-timestamp": "1790000000000",
      "x-hubspot-signature": "94228949c2bb0ed6af55f5a855f95fd435fc954d9fd03d15872ee18ee4b0c232",
    },
    url: "https://hooks.example.com/in?a=%3A",
    headers: {
      "x-hubspot-signature-version": "v1",
    },
    id: "3",
    type: "contact.creation",
  },
  {
    provider: "hubspot",
    secret: "k",
    body: '[{"eventId":3,"subscriptionType":"contact.creation"}]',
    signature: {
      "x-hubspot-signature-v3": "zDh9RxnJvJpG3EOtGYaD9wEOh6nskQAfsZ3dp3SNOWo=",
      "x-hubspot-request-timestamp": "1790000000000",
      "x-hubspot-signature": "65c0fbfd09995437bdfb2160e362c9ad4f96f00f98996667888ee8526fa00428",
    },
    url: "https://hooks.example.com/in?a=%3A",
    headers: {
      "x-hubspot-signature-version": "v2",
    },
    id: "3",
    type: "contact.creation",
  },
  {
    provider: "twilio",
    secret: "k",
    body: "SmsStatus=received&Body=Zo%C3%AB+%26&A=2&A=1&A=2",
    signature: {
      "x-twilio-signature": "/LXS3rs3JWPrxoFTnFwVF1lk0YA=",
    },
    url: "https://hooks.example.com/in?a=%3A",
    headers: {
      "content-type": "application/x-www-form-urlencoded",
      "i-twilio-idempotency-token": "t-1",
    },
    id: "t-1",
    type: "received",
  },
  {
    provider: "twilio",
    secret: "k",
    body: '[{"id":"EZ1","type":"com.twilio.call.ended"}]',
    signature: {
      "x-twilio-signature": "XMSqLIZJc671i/0WMH4fueqrDYpqDBrjsmRQp0bguuI=",
    },
    url:
      "https://hooks.example.com/in?a=%3A&bodySHA256=5532e801bddf4b653b7c332deb62e18fd4ca65db98e83b9a59576d6430ae5fed",
    headers: {
      "x-twilio-webhooks-signature-settings": "key=a,algorithm=HMAC_SHA256",
    },
    id: "EZ1",
    type: "com.twilio.call.ended",
  },
  {
    provider: "mailgun",
    secret: "k",
    body:
      '{"signature":{"timestamp":"1790000000","token":"tok","signature":"d2ab60cd890ad9eef92eccafa55b81afbb483e02fe9157a817e7e8ed91af4651"},"event-data":{"id":"m1","event":"opened"}}',
    signature: {},
    signedInBody: [
      "1790000000",
      "tok",
      "d2ab60cd890ad9eef92eccafa55b81afbb483e02fe9157a817e7e8ed91af4651",
    ],
    id: "m1",
    type: "opened",
  },
  {
    provider: "mailgun",
    secret: "k",
    body:
      "timestamp=1790000000&token=tok&signature=d2ab60cd890ad9eef92eccafa55b81afbb483e02fe9157a817e7e8ed91af4651&subject=Hi",
    signature: {},
    signedInBody: [
      "1790000000",
      "tok",
      "d2ab60cd890ad9eef92eccafa55b81afbb483e02fe9157a817e7e8ed91af4651",
    ],
    headers: {
      "content-type": "application/x-www-form-urlencoded",
    },
    type: "event",
  },
  {
    provider: "adyen",
    secret: "00112233445566778899AABBCCDDEEFF",
    body:
      '{"notificationItems":[{"NotificationRequestItem":{"additionalData":{"hmacSignature":"YI3zN9rVMIcHdWf0WQtyge5qW1zo8DmoGrf+kJ2OfSw="},"amount":{"value":1130,"currency":"EUR"},"pspReference":"P7","eventCode":"CAPTURE","merchantAccountCode":"Shop","merchantReference":"Zoë","success":"true"}}]}',
    signature: {},
    signedInBody: [
      "YI3zN9rVMIcHdWf0WQty",
      "P7",
      "Shop",
      "Zoë",
      "1130",
      "EUR",
      "CAPTURE",
      "true",
    ],
    id: "P7.CAPTURE",
    type: "CAPTURE",
  },
  {
    provider: "adyen",
    secret: "00112233445566778899AABBCCDDEEFF",
    body: '{"type":"balancePlatform.transfer.created"}',
    signature: {
      hmacsignature: "q5MMzWOiyL69aDuUU4XFUQp+KSocRuly//oOMBgyuwQ=",
    },
    headers: {
      protocol: "HmacSHA256",
    },
    type: "balancePlatform.transfer.created",
  },
  {
    provider: "sendgrid",
    secret:
      "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEp+3GDXBoiz8/LLXk1zS1JFIkTCC+6aGHHGPj+uAAbHQVGJ+1s3C+aVPYuTzlfk36OJtY2WStB1K0E2HU4JNPNw==",
    body: '[{"sg_event_id":"s1","event":"delivered"}]\r\n',
    signature: {
      "x-twilio-email-event-webhook-signature":
        "MEQCIAVSTWRXC0XLSd3St1n+UKwTFtXm5snpnqQrekyW/hK9AiAfdRUwS106NVw68sWbpBaymR+7MjTmFNuI9C+X66MuvQ==",
      "x-twilio-email-event-webhook-timestamp": "1790000000",
    },
    toleranceMs: null,
    id: "s1",
    type: "delivered",
  },
  {
    provider: "polar",
    secret: "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX",
    body: '{"type":"order.paid"}',
    signature: {
      "webhook-id": "p-1",
      "webhook-timestamp": "1790000000",
      "webhook-signature": "v1,OCgJycuf1AjBB9ddWzdMaK+wmGgCxfCN0HbtBo1Mp5A=",
    },
    headers: {
      "webhook-api-version": "2026-04",
    },
    id: "p-1",
    type: "order.paid",
  },
  {
    provider: "polar",
    secret: "polar_whs_1",
    body: '{"type":"order.paid"}',
    signature: {
      "webhook-id": "p-1",
      "webhook-timestamp": "1790000000",
      "webhook-signature": "v1,PQ9Rp50KVnO0rtI/tCUVvMBsbbz5c9Jg9eTAzJ8QRWI=",
    },
    id: "p-1",
    type: "order.paid",
  },
  {
    provider: "polar",
    secret: "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX",
    body: '{"type":"order.paid"}',
    signature: {
      "webhook-id": "p-1",
      "webhook-timestamp": "1790000000",
      "webhook-signature": "v1,gXyP1QL2DE4Py8E2wLxRlIZCin/IHP8kk0afgGtGiYs=",
    },
    id: "p-1",
    type: "order.paid",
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
