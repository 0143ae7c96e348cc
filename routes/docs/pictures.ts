/** The pictures of the guides. `deno task pictures` writes them. */
import consoleDashboard from "../../docs/images/console-dashboard.webp" with { type: "bytes" };
import consoleEndpoint from "../../docs/images/console-endpoint.webp" with { type: "bytes" };
import consoleEvent from "../../docs/images/console-event.webp" with { type: "bytes" };
import consoleResend from "../../docs/images/console-resend.webp" with { type: "bytes" };
import portalEmbedded from "../../docs/images/portal-embedded.webp" with { type: "bytes" };
import portalEndpoints from "../../docs/images/portal-endpoints.webp" with { type: "bytes" };
import portalNewEndpoint from "../../docs/images/portal-new-endpoint.webp" with { type: "bytes" };

/** By the path in the service, which is also the path in the project. */
export const PICTURES: ReadonlyMap<string, Uint8Array<ArrayBuffer>> = new Map([
  ["/docs/images/console-dashboard.webp", consoleDashboard],
  ["/docs/images/console-endpoint.webp", consoleEndpoint],
  ["/docs/images/console-event.webp", consoleEvent],
  ["/docs/images/console-resend.webp", consoleResend],
  ["/docs/images/portal-embedded.webp", portalEmbedded],
  ["/docs/images/portal-endpoints.webp", portalEndpoints],
  ["/docs/images/portal-new-endpoint.webp", portalNewEndpoint],
]);

/** Reads the size in pixels from the VP8X chunk, with which Chromium begins a WebP file. */
export function sizeOf(webp: Uint8Array): { width: number; height: number } {
  const sideAt = (offset: number): number => 1 + webp[offset]! + (webp[offset + 1]! << 8);
  return { width: sideAt(24), height: sideAt(27) };
}
