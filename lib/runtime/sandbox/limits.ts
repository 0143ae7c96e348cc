/** The limits of an endpoint's own code. */
import { PIECE_MS } from "../../limits.ts";

export const MAX_CODE_CHARS = 23_000;
export const CODE_VERSIONS_KEPT = 25;
/** Code has failed once it has had `processorMs`. After `clockMs` and 10 more it is ended, however little it had. */
export interface CodeTime {
  processorMs: number;
  clockMs: number;
}
export const CODE_IN_THREAD: CodeTime = { processorMs: 250, clockMs: 750 };
export const CODE_ON_LOOP: CodeTime = { processorMs: 30, clockMs: PIECE_MS - 10 };
export const MAX_CODE_ERROR_CHARS = 200;
/** Of what code writes to `console` in a try-out: lines, and characters of each. */
export const MAX_CODE_LOG_LINES = 50;
export const MAX_CODE_LOG_CHARS = 1_000;
/** The input of one call from code to the host, as JSON: of a locale function, of `URL`, and of any other. */
export const MAX_CODE_LOCALE_CHARS = 4_096;
export const MAX_CODE_URL_CHARS = 8_192;
export const MAX_CODE_CALL_CHARS = 2 * 2 ** 20;
