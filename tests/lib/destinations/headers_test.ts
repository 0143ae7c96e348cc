/** Headers reach each kind as they were given, or get an error or a warning. */
import assert from "node:assert/strict";
import { exportEndpoint } from "../../../actors/accounts/endpoints/declared/export.ts";
import { withHeaders } from "../../../actors/accounts/endpoints/seals.ts";
import { scanEndpoints } from "../../../actors/doctor/endpoint_scan.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import type { Json } from "../../routes/api/support.ts";
import { responding } from "./chat/support.ts";
import { followed } from "../../routes/console/endpoint/support.ts";
import { Visitor } from "../../routes/console/support.ts";
import { returning } from "../../actors/delivery/transform/support.ts";
import { KEY } from "./kinds/aws.ts";
import s3, { R2, VPC } from "./kinds/s3.ts";
import sns from "./kinds/sns.ts";
import sqs from "./kinds/sqs.ts";
import webhook from "./kinds/webhook.ts";
import { type Fixture, type Site, withEndpoint } from "./support.ts";

const SSE = "x-amz-server-side-encryption", KEY_ID = `${SSE}-aws-kms-key-id`;
const test = (name: string, fixture: Fixture, settings: Json, body: (site: Site) => Promise<void>): void =>
  Deno.test(name, withEndpoint(fixture, settings, body));
const codeWith = (headers: Json): Json => ({ code: returning(JSON.stringify({ body: {}, headers })) });
const bucketAt = (endpoint_url: string): Json => ({
  destination: { kind: "s3", endpoint_url, region: null, ...KEY },
});
const legacy = (header: string): Json => ({ legacy_signature: { header, value: "{hex}", secret: "old" } });

async function warned({ call, path }: Site, patch: Json): Promise<string> {
  const { warnings = [] } = await call("PATCH", path, patch);
  return warnings.map(({ path, message }: Json) => `${path} ${message}`).join("\n");
}

async function pageOf({ api, key, made }: Site, below: string): Promise<string> {
  const visitor = new Visitor(api);
  await visitor.signIn(key);
  return (await followed(visitor, `/console/endpoints/${made.id}${below}`)).text;
}

for (const [kind, fixture] of Object.entries({ sqs, sns })) {
  const own = { eventType: "größe" }, ofCode = { shopCity: " Zürich\n🎉" };
  const settings = { headers: own, transformation: codeWith(ofCode), ...legacy("X-Old") };
  test(`${kind}: attributes keep their spelling and their Unicode`, fixture, settings, async (site) => {
    await site.call("PATCH", site.path, { headers: { Land: "日本" } });
    await site.send();
    const { attributes } = site.messages()[0]!;
    assert.partialDeepStrictEqual(attributes, { ...own, ...ofCode, Land: "日本" });
    assert.ok("X-Old" in attributes!);
    assert.match(await pageOf(site, `/deliveries/${(await site.attempts())[0].id}`), />shopCity:</);
  });

  test(`${kind}: an attribute that would not arrive is named`, fixture, {}, async (site) => {
    const refused = { "aws.team": "a", "Amazon.x": "a", "x..y": "a", "x.": "a", empty: "", bell: "\x07" };
    assert.match(await site.refusal("PATCH", site.path, { headers: { Authorization: "a" } }), /a credential/);
    for (const [name, value] of Object.entries(refused)) {
      const error = await site.refusal("PATCH", site.path, { headers: { [name]: value } });
      assert.ok(error.startsWith(`headers.${name} must`), error);
    }
    assert.match(await site.refusal("PATCH", site.path, legacy("aws.sig")), /^legacy_signature.header /);
    assert.match(await warned(site, { headers: { Accept: "a" } }), /^headers.Accept .*is not sent/m);
    assert.match(await warned(site, { headers: { MessageGroupId: "a" } }), /does not set AWS's parameter/);
    const body = { headers: { "AWS.SNS.SMS.SenderID": "Shop" } };
    assert.equal(
      (await site.api.call("PATCH", site.path, { key: site.key, body })).status,
      kind === "sns" ? 200 : 400,
    );
  });
}

const OPTIONS = { [SSE]: "aws:kms", "x-amz-acl": "bucket-owner-full-control", "cache-control": "no-store" };
const PER_EVENT = { [KEY_ID]: "alias/a", "x-amz-tagging": "a=b", "x-amz-meta-shop": "a" };
test("s3: its own headers are sent and signed under their names", s3, { headers: OPTIONS }, async (site) => {
  assert.equal(site.made.warnings, undefined);
  await site.call("PUT", `${site.path}/transformation`, codeWith(PER_EVENT));
  await site.send();
  const { headers } = site.requests()[0]!, given = { ...OPTIONS, ...PER_EVENT };
  assert.partialDeepStrictEqual(headers, given);
  const signed = /SignedHeaders=([^,]+)/.exec(headers["authorization"]!)![1]!.split(";");
  assert.deepEqual(Object.keys(given).filter((name) => !signed.includes(name)), []);
});

test("s3: a header that cannot work is refused, and a doubtful one gets a warning", s3, {}, async (site) => {
  const large = { note: "a".repeat(3_000) };
  const errors: [Json, RegExp][] = [
    [{ [SSE]: "kms" }, /must be one of AES256/],
    [{ [KEY_ID]: "a" }, /needs the header/],
    [{ [SSE]: "AES256", [KEY_ID]: "a" }, /needs the header/],
    [{ [`${SSE}-customer-key`]: "a" }, /SSE-C/],
    [{ "X-Amz-Date": "a" }, /^headers.X-Amz-Date is not an S3 header/],
    [{ "Content-Disposition": "inline" }, /is reserved/],
    [large, /^headers add 3004 bytes/],
    [{ ServerSideEncryption: "aws:kms" }, /Did you mean x-amz-server-side-encryption\?/],
    [{ ACL: "private" }, /Did you mean x-amz-acl\?/],
    [{ "X-Api-Key": "a" }, /^headers.X-Api-Key is named like a credential/],
  ];
  for (const [headers, error] of errors) {
    assert.match(await site.refusal("PATCH", site.path, { headers }), error);
  }
  const warnings: [Json, RegExp][] = [
    [{ headers: { StorageClass: "GLACIER" } }, /Did you mean x-amz-storage-class\?/],
    [{ destination: { kind: "s3", prefix: "{tenant}/", ...KEY } }, /prefix is used as written/],
    [{ headers: { shopId: "a" } }, /^headers.shopId is stored in lower case/m],
    [{ headers: { "x-amz-storage-class": "COLD" } }, /may be refused/],
    [{ headers: { "x-amz-object-lock-mode": "GOVERNANCE" } }, /works only with/],
    [bucketAt("https://orders.s3.eu-west-1.amazonaws.com"), /names the bucket twice/],
    [{ headers: large, ...bucketAt(R2) }, /^headers add 3004 bytes/m],
  ];
  for (const [patch, warning] of warnings) {
    await site.call("PATCH", site.path, { headers: null });
    assert.match(await warned(site, patch), warning);
  }
});

test("s3: an x-amz- name that S3 does not know is metadata, with a warning", s3, {}, async (site) => {
  const names =
    "team crypto-desk assessment secretary oracle date-of-order checksums storageclass meta-a meta-webhook-id"
      .split(" ").map((name) => `x-amz-${name}`);
  const headers = Object.fromEntries([...names, "a"].map((name) => [name, `of ${name}`]));
  const warnings = await warned(site, { headers });
  await site.send();
  for (const name of names) {
    assert.ok(warnings.includes(`headers.${name} is stored as the metadata x-amz-meta-${name},`), name);
    assert.equal(site.requests()[0]!.headers[`x-amz-meta-${name}`], `of ${name}`);
  }
  assert.match(warnings, /storageclass.*Did you mean x-amz-storage-class\?/);
  assert.match(await pageOf(site, "/settings/request"), /is stored as the metadata x-amz-meta-x-amz-team/);
});

test("s3: an x-amz- name that would mislead or expose as metadata is refused", s3, {}, async (site) => {
  const reasons = {
    "not be encrypted":
      "encryption server-side-encrytion ssekms-key-id kms-key copy-source-server-side-encryption-customer-key",
    "see the credential": "security-token s3session-token secret-access-key api_key credential signature mfa",
    "not be protected": "acls grant-write objectlockmode object-lock-legalhold source-expected-bucket-owner",
    "effect that it has in S3":
      "content-sha256 checksum-crc32 sdk-checksum-algorithm copy-source write-offset-bytes",
  };
  for (const [reason, names] of Object.entries(reasons)) {
    for (const name of names.split(" ")) {
      const error = await site.refusal("PATCH", site.path, { headers: { [`x-amz-${name}`]: "a" } });
      assert.ok(error.includes(reason) && !error.includes("x-amz-meta-"), error);
    }
  }
});

test("s3: code fails if its header would expose a credential or protect nothing", s3, {}, async (site) => {
  for (const name of ["x-amz-security-token", "x-amz-grant-write", "ServerSideEncryption"]) {
    const { results } = await site.call("POST", `${site.path}/transformation/try`, codeWith({ [name]: "a" }));
    assert.match(results[0].error, new RegExp(`^headers.${name}: `));
  }
  const { w } = site, sealer = { ...w.first.system.sealer, isCurrent: () => true };
  await site.call("PUT", `${site.path}/transformation`, codeWith({ "x-amz-security-token": "a" }));
  await w.store.set(storeKeys.schema(), { version: 10, job_shards: 1 });
  const found = await scanEndpoints({ ...w.first.system, sealer, timers: realTimers }, false);
  assert.match(JSON.stringify(found), /may fail.*cannot return the header x-amz-security-token/);
});

test("s3: a request is signed for the region in endpoint_url", s3, {}, async ({ call, path, w }) => {
  const regions = {
    [VPC]: "eu-west-1",
    "https://s3-fips.dualstack.us-gov-west-1.amazonaws.com": "us-gov-west-1",
    "https://s3-ap-south-1.amazonaws.com": "ap-south-1",
    "https://minio-1.eu-west-1.elb.amazonaws.com": "us-east-1",
  };
  for (const [url, region] of Object.entries(regions)) {
    await call("PATCH", path, bucketAt(url));
    await call("POST", `${path}/test`);
    assert.equal(w.net.received.at(-1)!.headers["authorization"]!.split("/")[2], region, url);
  }
});

test("s3: an endpoint that is refused now is still sent to, edited and exported", s3, {}, async (site) => {
  const { call, path, w } = site, key = endpointKeys.endpoint(site.made.id);
  const destination = { ...(await call("PATCH", path, bucketAt(VPC))).destination, region: "us-east-1" };
  const row = { ...(await w.first.system.kv.get(key)).value!, destination };
  const options = { [SSE]: "AES256", [`${SSE}-customer-key`]: "a-key" };
  await w.store.set(key, await withHeaders(w.first.system, row, { ...options, "x-amz-copy-source": "a/b" }));

  const warnings = await warned(site, {
    destination: { ...destination, ...KEY },
    headers: { a: "1" },
  });
  assert.match(warnings, /^destination.region must be eu-west-1.*copy-source is not an S3 header.*SSE-C/s);
  assert.match(await pageOf(site, "/settings/request"), /is not an S3 header/);
  assert.partialDeepStrictEqual(await exportEndpoint(w.first.system, row), {
    destination: { region: "us-east-1" },
  });
  await call("PUT", `${path}/transformation`, codeWith({ "x-amz-checksum-algorithm": "SHA1" }));
  await call("POST", `${path}/test`);
  assert.partialDeepStrictEqual(w.net.received.at(-1)!.headers, {
    ...options,
    "x-amz-meta-x-amz-checksum-algorithm": "SHA1",
    "x-amz-meta-x-amz-copy-source": "a/b",
  });
});

const SPELLED = {
  headers: { "X-Api-Key": "a-key" },
  transformation: codeWith({ "X-Kind": "a" }),
  retry_schedule: [],
};

test("each attempt shows its headers as they were spelled then", webhook, SPELLED, async (site) => {
  site.respond(() => responding(401));
  await site.send();
  await site.call("PATCH", site.path, { headers: { "X-API-KEY": "a-key" } });
  await site.send();
  for (const [i, name] of ["X-Api-Key", "X-API-KEY"].entries()) {
    const below = `/deliveries/${(await site.attempts())[i].id}`, page = await pageOf(site, below);
    for (const sent of [name, "Authorization", "X-Kind"]) {
      assert.ok(page.includes(`--header &#39;${sent}: `) && page.includes(`>${sent}:<`), sent);
    }
    assert.partialDeepStrictEqual(await site.call("GET", site.path + below), {
      request: { headers: { "x-api-key": "***" }, header_spellings: [name, "Authorization"] },
      transformed: { header_spellings: ["X-Kind"] },
    });
  }
});

test("headers that are sent back as they were read keep their values", webhook, SPELLED, async (site) => {
  await site.call("PATCH", site.path, { headers: site.made.headers });
  assert.match(
    await site.refusal("PATCH", site.path, { headers: { "x-new": "***" } }),
    /^headers.x-new is \*\*\*/,
  );
  await site.send();
  assert.equal(site.requests()[0]!.headers["x-api-key"], "a-key");
  assert.match(await pageOf(site, "/settings/request"), /Remove X-Api-Key/);
});

test("a header that another would replace is named", webhook, SPELLED, async (site) => {
  assert.match(await site.refusal("PATCH", site.path, legacy("x-api-key")), /^headers.X-Api-Key is not sent/);
  const { results: [tried] } = await site.call(
    "POST",
    `${site.path}/transformation/try`,
    codeWith({ Authorization: "a" }),
  );
  assert.match(tried.warnings.join(), /^headers.Authorization: is ignored/);
  assert.deepEqual(tried.output.headers, {});

  const visitor = new Visitor(site.api);
  await visitor.signIn(site.key);
  const saved = await visitor.post(`/console/endpoints/${site.made.id}/settings/request`, {
    headers: "A: 1\nA: 2",
  });
  assert.match(saved.text, /not have a name twice/);
});
