/** The fleet as data: each host's name, address and behaviour, and the distributions of the load. */

export const DOMAIN = "fleet.example.com";
const PREFIX = "45.33";
/** The SSRF guard accepts only public addresses. Inside the benchmark's namespace, these belong to the loopback. */
export const NETWORK = `${PREFIX}.0.0/16`;
const HOSTS_PER_SUBNET = 250;
/** The network has addresses for twice as many hosts, which the phase `hanging` needs. */
export const MAX_TENANTS = 30_000;

export const LONG_KEEP_ALIVE_MS = 60_000;
const SHORT_KEEP_ALIVE_MS = 5_000;
const REJECTED_SHARES = [0.05, 0.2, 0.5], REJECTION_STATUSES = [500, 422, 503, 400];

export interface Host {
  /** A host that is down refuses connections. A hanging host reads the request and never responds. */
  state: "up" | "down" | "hanging";
  /** The median of the log-normal response time. */
  responseMs: number;
  /** The standard deviation of its logarithm. With 0, every response takes the same time. */
  sigma: number;
  /** How long the host keeps an idle connection. With 0, it responds with `Connection: close`. */
  keepAliveMs: number;
  /** Whether a `Keep-Alive` header announces that time. */
  announcesKeepAlive?: boolean;
  /** The host rejects this share of requests, whatever its load. */
  rejects?: { share: number; status: number };
  /** Requests queue for this many workers. Absent: the host has no limit. */
  workers?: number;
}

export const HEALTHY: Host = { state: "up", responseMs: 200, sigma: 0.5, keepAliveMs: LONG_KEEP_ALIVE_MS };

export const isHealthy = (host: Host): boolean => host.state === "up" && host.rejects === undefined;

/** Tenants and their hosts are numbered from 0. The external id is also the first label of the host's name. */
export const externalIdOf = (tenant: number): string => `shop-${tenant}`;
export const hostNameOf = (tenant: number): string => `${externalIdOf(tenant)}.${DOMAIN}`;
export const addressOf = (tenant: number): string =>
  `${PREFIX}.${Math.floor(tenant / HOSTS_PER_SUBNET)}.${tenant % HOSTS_PER_SUBNET + 1}`;

/**
 * The standard fleet, busiest host first. Behaviours recur at fixed ranks, so that each has about the same share of
 * the events as of the hosts. A random draw could give the first host, with 13 % of all events, any behaviour.
 */
export function standardFleet(size: number): Host[] {
  return Array.from({ length: size }, (_, tenant) => {
    const rank = tenant + 1, host = { ...HEALTHY };
    if (rank % 20 === 7) host.state = rank % 40 === 7 ? "hanging" : "down";
    if (rank % 10 === 3) {
      const inTurn = (choices: number[]): number => choices[Math.floor(rank / 10) % choices.length]!;
      host.rejects = { share: inTurn(REJECTED_SHARES), status: inTurn(REJECTION_STATUSES) };
    }
    if (rank % 11 === 4) {
      host.keepAliveMs = SHORT_KEEP_ALIVE_MS;
      host.announcesKeepAlive = rank % 2 === 0;
    }
    if (rank % 11 === 5) host.keepAliveMs = 0;
    return host;
  });
}

/** Draws a response time, by the Box-Muller transform. */
export function drawResponseMs({ responseMs, sigma }: Host, random: () => number): number {
  const normal = Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
  return responseMs * Math.exp(sigma * normal);
}

/** Returns a function that draws tenants by Zipf's law: the n-th tenant has a weight of 1/n. */
export function zipf(size: number, random: () => number): () => number {
  let total = 0;
  const cumulative = Array.from({ length: size }, (_, tenant) => total += 1 / (tenant + 1));
  return () => {
    const drawn = random() * total;
    let low = 0;
    for (let high = size - 1; low < high;) {
      const middle = low + high >> 1;
      if (cumulative[middle]! < drawn) low = middle + 1;
      else high = middle;
    }
    return low;
  };
}
