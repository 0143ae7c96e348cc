/** The intended breaks of programs that follow the previous release's manual. `accept.ts` says what each needs. */
import type { Break } from "./accept.ts";

export const BREAKS: readonly Break[] = [];
