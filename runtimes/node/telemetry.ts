/** OpenTelemetry on Node. Spans and metrics go to the SDK that the user has preloaded, if any. */
export async function startTelemetry(): Promise<void> {}

export const flushTelemetry = (): Promise<unknown> | null => null;
