/** The past of an application: its messages and their attempts, and what sends or erases them. */
import type { Route } from "../../server/table.ts";
import { attemptRoutes } from "./attempts.ts";
import { expungeRoutes } from "./expunge.ts";
import { messageReadRoutes } from "./messages.ts";
import { resendRoutes } from "./resend.ts";
import { statsRoutes } from "./stats.ts";

export const historyRoutes: Route[] = [
  ...messageReadRoutes,
  ...attemptRoutes,
  ...statsRoutes,
  ...resendRoutes,
  ...expungeRoutes,
];
