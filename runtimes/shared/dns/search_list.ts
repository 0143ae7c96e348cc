/** Expands a short name with the search domains of `resolv.conf`, as the names of Kubernetes services need. Pure. */
import type { DnsConfig } from "./resolv_conf.ts";

/** The names to try, in order. `n8n` gives `n8n.prod.svc.cluster.local`, `n8n.svc.cluster.local`, …, `n8n`. */
export function searchList(host: string, { search }: Pick<DnsConfig, "search">): string[] {
  if (search === undefined) return [host];
  const expanded = search.domains.map((domain) => `${host}.${domain}`);
  // Unlike glibc, this takes a name under a search domain as complete, so its lookup needs no upstream server.
  const isComplete = host.split(".").length > search.ndots ||
    search.domains.some((domain) => host.endsWith(`.${domain}`));
  return isComplete ? [host, ...expanded] : [...expanded, host];
}
