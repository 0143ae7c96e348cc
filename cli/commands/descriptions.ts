/** Every command without its code. A bundle holds the computed list (`tools/build/precompute.ts`), so help loads no command. */
import type { Description } from "../command.ts";
import { COMMANDS } from "./all.ts";

export const DESCRIPTIONS: readonly Description[] = COMMANDS.map(({ run: _, ...description }) => description);
