/** The pictures of the guides. `deno task pictures` writes them. */

/** Each picture's path in the service, which is also its path in the project. */
export const PICTURES: ReadonlySet<string> = new Set([
  "/docs/images/console-dashboard.webp",
  "/docs/images/console-endpoint.webp",
  "/docs/images/console-event.webp",
  "/docs/images/console-resend.webp",
  "/docs/images/diagram-outbox.webp",
  "/docs/images/diagram-sources.webp",
  "/docs/images/portal-embedded.webp",
  "/docs/images/portal-endpoints.webp",
  "/docs/images/portal-new-endpoint.webp",
]);

export const pictureAsset = (path: string): string => path.slice(1);

/** Reads the size in pixels from the VP8X chunk, with which Chromium begins a WebP file. */
export function sizeOf(webp: Uint8Array): { width: number; height: number } {
  const sideAt = (offset: number): number => 1 + webp[offset]! + (webp[offset + 1]! << 8);
  return { width: sideAt(24), height: sideAt(27) };
}
