/** Requests for every verifier of `v1a` and `v2a`: the two clients and the service's own. They are signed now. */
import { Buffer } from "node:buffer";
import { signV1, v1aKeyPair, v1aSigner } from "../../../../lib/signing/signing.ts";
import { WebhookAsymmetricSigner } from "standardwebhooks";

export const BODY = '{"id":"evt_1","data":{"name":"Grüße"}}';

/** Every encoding of the eight points of small order, and one more whose y is not reduced. */
const WEAK_POINTS = [
  "00".repeat(32),
  "01" + "00".repeat(31),
  "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
  "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
  ...["ec", "ed", "ee", "f0"].map((low) => low + "ff".repeat(30) + "7f"),
].flatMap((hex) => {
  const point = Buffer.from(hex, "hex"), negated = Buffer.from(point);
  negated[31]! |= 0x80;
  return [point, negated];
});
const GROUP_ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;

export interface Case {
  why: string;
  key: string;
  endpointId: string | undefined;
  headers: Record<string, string>;
  body: string;
  /** The clients' error code, and words of its message. Null: valid. */
  refusal: [code: string, words: string] | null;
}

export function v1aCases(): Case[] {
  const now = Math.floor(Date.now() / 1_000), bytes = Buffer.from(BODY);
  const pair = (n: number) => v1aKeyPair(new Uint8Array(32).fill(n));
  const signed = (n: number) => v1aSigner(pair(n).key)("evt_1", now, bytes);
  const secret = Buffer.alloc(24, 7), whsec = `whsec_${secret.toString("base64")}`;
  const v1 = signV1(secret, "evt_1", now, bytes),
    key = pair(1).publicKey,
    mine = signed(1),
    other = signed(2);
  const v1a = (...parts: Uint8Array[]) => `v1a,${Buffer.concat(parts).toString("base64")}`;
  const raw = Buffer.from(mine.slice(4), "base64"), r = raw.subarray(0, 32), s = raw.subarray(32);
  const sPlusOrder = BigInt(`0x${Buffer.from(s).reverse().toString("hex")}`) + GROUP_ORDER;
  const unreduced = v1a(r, Buffer.from(sPlusOrder.toString(16).padStart(64, "0"), "hex").reverse());
  const spareBits = mine.replace(/.(?===$)/, (last) => String.fromCharCode(last.charCodeAt(0) + 1));
  const forged = v1a(WEAK_POINTS[2]!, Buffer.alloc(32)); // R is the identity, S is 0
  const offCurve = `whpk_${Buffer.from("02" + "00".repeat(31), "hex").toString("base64")}`;

  const mismatch: Case["refusal"] = ["signature_mismatch", "of another endpoint"];
  const malformed: Case["refusal"] = ["malformed_signature", "canonical Ed25519 signature"];
  const badKey: Case["refusal"] = ["malformed_secret", "base64 of 32 bytes"];
  type Row = [
    why: string,
    key: string,
    header: string,
    refusal: Case["refusal"],
    body?: string,
    endpointId?: string,
  ];
  const v2a = new WebhookAsymmetricSigner(`whsk_${Buffer.alloc(32, 1).toString("base64")}`).sign(
    "whk_1",
    "evt_1",
    new Date(now * 1_000),
    BODY,
  );
  const asV2a = (signature: string): string => signature.replace("v1a", "v2a");
  const rows: Row[] = [
    ["v2a during a rotation", key, `${v1} ${asV2a(other)} ${v2a}`, null, BODY, "whk_1"],
    ["v1a beside v2a, without an id", key, `${v2a} ${mine}`, null],
    ["a secret ignores the id", whsec, `${v2a} ${v1}`, null, BODY, "whk_1"],
    ["v2a for another endpoint", key, `${mine} ${v2a}`, mismatch, BODY, "whk_2"],
    ["v2a with a changed body", key, v2a, mismatch, `${BODY} `, "whk_1"],
    ["v1a relabelled as v2a", key, asV2a(mine), mismatch, BODY, "whk_1"],
    ["v2a that is not canonical", key, asV2a(unreduced), malformed, BODY, "whk_1"],
    ["v2a without an id", key, v2a, ["no_usable_signature", "pass the option endpoint"]],
    ["an id without v2a", key, mine, ["no_usable_signature", '["v1", "v2a"]'], BODY, "whk_1"],
    ["v1a alone", key, mine, null],
    ["v1 and v1a", key, `${v1} ${mine}`, null],
    ["the secret, with v1a beside v1", whsec, `${mine} ${v1}`, null],
    ["a rotation, the new key", key, `${v1} ${v1} ${mine} ${other}`, null],
    ["a rotation, the old key", key, `${v1} ${v1} ${other} ${mine}`, null],
    ["malformed and unknown signatures beside it", key, `v1a, v1a,%% v1a,ü v2,x  ${mine}`, null],
    ["a key read from a file, with its line end", `${key}\n`, mine, null],
    ["the eighth v1a signature", key, `${other} `.repeat(7) + mine, null],
    ["the ninth is not checked", key, `${other} `.repeat(8) + mine, ["too_many_signatures", "has 9 v1a"]],
    ["v1 signatures do not count", key, `${v1} `.repeat(200) + mine, null],
    ["v1 has no limit", whsec, `v1,${"A".repeat(43)}= `.repeat(200) + v1, null],
    ["another endpoint's key", pair(3).publicKey, `${v1} ${mine}`, mismatch],
    ["a key that is no point of the curve", offCurve, mine, mismatch],
    ["a changed body", key, mine, mismatch, `${BODY} `],
    ["no v1a signature", key, v1, ["no_usable_signature", "signature_versions"]],
    [
      "an HMAC made with the public key",
      key,
      signV1(Buffer.from(key.slice(5), "base64"), "evt_1", now, bytes),
      ["no_usable_signature", "needs a v1a signature"],
    ],
    ["a secret does not check v1a", whsec, mine, mismatch],
    ["S + L, which some libraries accept", key, unreduced, malformed],
    ["R of small order", key, v1a(WEAK_POINTS[4]!, s), malformed],
    ["base64 with spare bits set", key, spareBits, malformed],
    ["a byte too many", key, v1a(raw, Buffer.alloc(1)), malformed],
    ["a short signature", key, v1a(r), malformed],
    ["an empty key", "whpk_", mine, badKey],
    ["a key that was cut", key.slice(0, -4), mine, badKey],
    ["a key with other characters", `${key.slice(0, 20)}!${key.slice(20)}`, mine, badKey],
    ["a private key", `whsk_${Buffer.from(pair(1).key).toString("base64")}`, mine, [
      "malformed_secret",
      "private",
    ]],
    ...WEAK_POINTS.map((point): Row => [
      `the weak key ${point.toString("hex")}`,
      `whpk_${point.toString("base64")}`,
      forged,
      ["malformed_secret", "small order or is not canonical"],
    ]),
  ];
  return rows.map(([why, key, header, refusal, body = BODY, endpointId]) => ({
    endpointId,
    why,
    key,
    headers: { "webhook-id": "evt_1", "webhook-timestamp": String(now), "webhook-signature": header },
    body,
    refusal,
  }));
}
