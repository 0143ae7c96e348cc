/** The body of an error's page. It repeats nothing of the request, so that missing and out of reach are the same bytes. */
import { ROLE_LABELS, roleOf } from "../../../actors/accounts/keys/roles.ts";
import type { ApiError } from "../../../lib/errors.ts";
import { Support } from "../frame/document.tsx";
import type { Look } from "../look.ts";
import type { Html, Visitor } from "../table.ts";
import { Note } from "../ui/kit.ts";

function explain(error: ApiError | null, visitor: Visitor | null): [problem: string, fix: string] {
  if (error === null) {
    return ["An internal error occurred.", "Reload the page. If it persists, report the request id."];
  }
  if (error.status === 404) {
    return ["This page does not exist, or you have no access to it.", "Check the URL and your account."];
  }
  if (visitor?.portal && error.details?.required) {
    return ["Your link does not allow this.", "Ask whoever gave you the link for one that does."];
  }
  const role = visitor && error.details?.required ? roleOf(visitor.key) : null;
  if (role !== null && role !== "admin") {
    return [
      `Your role, ${ROLE_LABELS[role]}, does not allow this.`,
      "Ask an admin to do it, or for another role.",
    ];
  }
  const retry = "Reload the page in a moment. If you changed something, first check whether it was saved.";
  return [error.message, error.code === "unavailable" ? retry : error.fix];
}

export function ErrorBody(
  p: { error: ApiError | null; requestId: string; visitor: Visitor | null; look: Look | undefined },
): Html {
  const [problem, fix] = explain(p.error, p.visitor);
  return (
    <div class="stack narrow">
      <Note tone="bad" title={problem}>{fix}</Note>
      <div class="row wrap loose">
        {p.visitor
          ? <a class="button" href="/console">{p.look ? "Go to endpoints" : "Go to the dashboard"}</a>
          : !p.look && <a class="button" href="/console">Sign in</a>}
        <Support look={p.look ?? null} />
        <small class="push">Request id {p.requestId}</small>
      </div>
    </div>
  );
}
