/**
 * Faults of ours in the log. They are charged to nobody (D4) and show in no delivery log: unsaid, they would be silence.
 */
import { type GuardedHttp, TLS_FAILS, WITHDRAWN } from "./guard/guarded_http.ts";
import type { Log } from "../runtime/log.ts";
import type { Metrics } from "../runtime/metrics.ts";

/** What happens at every stop and at every disabling is no fault, and TLS that fails is said once. */
const NO_FAULTS = new Set(["shutdown", WITHDRAWN]), UNTOLD = new Set([...NO_FAULTS, TLS_FAILS]);

export function telling(http: GuardedHttp, log: Log, metrics?: Pick<Metrics, "count">): GuardedHttp {
  let tlsFailing = false;
  http.network.onDnsChange = (reason) =>
    reason === null ? log.info("dns_works_again") : log.error("dns_fails_here", { reason });
  return {
    ...http,
    async send(request) {
      const sent = await http.send(request);
      const { outcome } = sent;
      if (outcome.kind === "ours" && !NO_FAULTS.has(outcome.reason)) {
        metrics?.count("webhook_delivery_faults_total", { reason: outcome.reason });
      }
      if (outcome.kind === "ours" && !UNTOLD.has(outcome.reason)) {
        const { endpoint, headers } = request;
        log.error("delivery_fault", {
          reason: outcome.reason,
          endpoint_id: endpoint,
          event_id: headers["webhook-id"],
        });
      }
      if (outcome.kind === "failed" && outcome.searchDomain) {
        log.warn("search_domain_fails", { host: outcome.searchDomain, endpoint_id: request.endpoint });
      }
      if (tlsFailing !== http.tlsFailing()) {
        tlsFailing = !tlsFailing;
        if (tlsFailing) log.error("tls_fails_here", { reason: "PM_HTTP_TRANSPORT:fetch_may_help" });
      }
      return sent;
    },
  };
}
