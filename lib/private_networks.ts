/**
 * Private networks that an operator lets deliveries into (`PM_ALLOWED_NETWORKS`). They count for endpoints whose URL a
 * platform key set. The same ranges, with loopback, bound `PM_INTERNAL_TARGETS`. Pure.
 */
import ipaddr from "ipaddr.js";

export type Network = readonly [address: ipaddr.IPv4 | ipaddr.IPv6, bits: number];

/** Only a part of these can be let in: what is private, and neither this machine nor what it trusts. */
export const PRIVATE_NETWORKS = [
  "10.0.0.0/8",
  "172.16.0.0/12",
  "192.168.0.0/16",
  "100.64.0.0/10",
  "fc00::/7",
];

/** Metadata services inside those. They hand out a machine's credentials to whoever asks from there. */
const METADATA = [
  "100.100.100.200/32", // Alibaba Cloud
  "fd00:ec2::/32", // AWS
  "fd20:ce::/32", // Google Cloud
  "fd00:42::42/128", // Scaleway
];
/** How IPv6 writes 169.254.169.254 where a gateway translates it, and at Oracle Cloud. */
const METADATA_END = [0xa9fe, 0xa9fe];

const networkOf = (cidr: string): Network => ipaddr.parseCIDR(cidr);
const PRIVATE = PRIVATE_NETWORKS.map(networkOf);
const NEVER = METADATA.map(networkOf);

/** Whether an operator may let this network in. */
export const mayBeLetIn = ([address, bits]: Network): boolean =>
  PRIVATE.some((range) => bits >= range[1] && holds(range, address)) &&
  !NEVER.some((range) => bits >= range[1] && holds(range, address));

/** Whether an address lies in one of the networks, and is no metadata service. */
export const isLetIn = (address: ipaddr.IPv4 | ipaddr.IPv6, networks: readonly Network[]): boolean =>
  networks.some((network) => holds(network, address)) && !isMetadata(address);

/** Null: an internal target must not have this address. That includes ambiguous notations and zones. */
export function internalKindOf(ip: string): "loopback" | "private" | null {
  if (!ipaddr.IPv4.isValidFourPartDecimal(ip) && (ip.includes("%") || !ipaddr.IPv6.isValid(ip))) return null;
  const address = ipaddr.parse(ip);
  if (address instanceof ipaddr.IPv6 && isIsatap(address.parts)) return null;
  return address.range() === "loopback" ? "loopback" : isLetIn(address, PRIVATE) ? "private" : null;
}

export const isSameAddress = (a: string, b: string): boolean =>
  String(ipaddr.parse(a)) === String(ipaddr.parse(b));

/** RFC 5214: interface id 0000:5efe or 0200:5efe and an IPv4 address; the universal and group bits do not matter. */
export function isIsatap(parts: readonly number[]): boolean {
  return (parts[4]! & 0xfcff) === 0 && parts[5] === 0x5efe;
}

function isMetadata(address: ipaddr.IPv4 | ipaddr.IPv6): boolean {
  const end = address.kind() === "ipv6" ? (address as ipaddr.IPv6).parts.slice(6) : [];
  return NEVER.some((range) => holds(range, address)) ||
    end.length > 0 && METADATA_END.every((part, i) => part === end[i]);
}

/** IPv4 in an IPv6 form is IPv6: no network of IPv4 holds it. */
const holds = ([range, bits]: Network, address: ipaddr.IPv4 | ipaddr.IPv6): boolean =>
  range.kind() === address.kind() && address.match(range as ipaddr.IPv4 & ipaddr.IPv6, bits);
