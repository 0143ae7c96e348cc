/** Judges the URLs and addresses of `PM_INTERNAL_TARGETS` (D3). The caller decides which endpoints may use them. Pure. */
import { internalKindOf, isSameAddress } from "../../private_networks.ts";
import type { AddressVerdict } from "./address.ts";
import { embeddedIpv4 } from "./nat64.ts";
import { isAllowed, judgeUrl, target, type UrlRules } from "./url.ts";

/** The parsed URL if it is well formed and listed. A development target keeps its own, wider exemption. */
export function internalUrlOf(text: string, rules: UrlRules): URL | null {
  if (rules.internalTargets === undefined) return null;
  const verdict = judgeUrl(text, { ...rules, allowedTargets: rules.internalTargets });
  return verdict.ok && verdict.allowed && !isAllowed(verdict.url, rules) ? verdict.url : null;
}

/** Every address must be private or loopback, and must not lead to this service. */
export function judgeInternalAnswers(
  url: URL,
  addresses: readonly string[],
  rules: UrlRules,
): AddressVerdict {
  for (const given of addresses) {
    // As in `judgeAnswers`, an answer of DNS64 shares the verdict of its A record.
    const embedded = embeddedIpv4(given);
    const address = embedded !== null && addresses.includes(embedded) ? embedded : given;
    const kind = internalKindOf(address);
    if (kind === null) return refused(address, "which is not private or loopback, or is a metadata service");
    const { listener } = rules;
    if (listener === undefined || !target(url).endsWith(`:${listener.port()}`)) continue;
    const own = kind === "loopback" ? [address] : listener.addresses();
    if (own === null) {
      return refused(
        address,
        "which may be this service: the port is the same, and this machine's addresses cannot be read",
      );
    }
    if (own.some((one) => isSameAddress(one, address))) {
      return refused(address, "where this service itself uses that port");
    }
  }
  return { ok: true };
}

const refused = (address: string, reason: string): AddressVerdict => ({
  ok: false,
  rule: "internal_address",
  message: `the internal target resolves to ${address}, ${reason}`,
});
