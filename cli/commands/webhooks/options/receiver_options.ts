/** What an endpoint's receiver has to support, on the command line: signatures and verification. */
import type { Json } from "../../../api.ts";
import type { Line } from "../../../command.ts";
import { type OptionGroup, switchOf } from "../option_group.ts";

const ED25519_VERSIONS = ["v1a", "v2a"];

export const isUnverified = (webhook: Json): boolean => webhook.verification?.verified_at === null;

/**
 * The `signature_versions` after `--v1a`, `--v2a` and their `--no-` forms. Undefined without any of them.
 * @param current reads the endpoint's versions. Those that the line does not name stay.
 */
export async function signatureVersions(
  line: Line,
  current?: () => Promise<string[]>,
): Promise<string[] | undefined> {
  const switches = ED25519_VERSIONS.map((version) => switchOf(line, version, `no-${version}`));
  if (switches.every((given) => given === undefined)) return undefined;
  const before = await current?.() ?? [];
  return ["v1", ...ED25519_VERSIONS.filter((version, i) => switches[i] ?? before.includes(version))];
}

export const receiverOptions: OptionGroup = {
  options: {
    v2a: { about: "sign with Ed25519 beside HMAC" },
    v1a: { about: "sign with the older Ed25519 scheme, which current libraries refuse" },
  },
  fields: () => ({}),
  show: ({ id, signature_versions, public_key, verification }) => [
    ["signatures", signature_versions?.join(", ")],
    ["public key", public_key],
    [
      "verified",
      verification && (verification.verified_at ?? `no; run pylota-webhooks endpoints verify ${id}`),
    ],
    ["last challenge", verification?.failure?.explanation],
  ],
};
