/** The page of an error: what went wrong, in the API's own words, and where to go on. */
import type { ApiError } from "../../../lib/errors.ts";
import { BackLink, Support } from "../frame/document.tsx";
import type { Look } from "../look.ts";
import { Head } from "../ui/kit.ts";

export function ErrorBody(
  { title, error, requestId, signedIn, portal, look }: {
    title: string;
    error: ApiError | null;
    requestId: string;
    signedIn: boolean;
    /** The visitor came by a portal link, and knows nothing of keys. */
    portal: boolean;
    look: Look | null;
  },
) {
  const notFound = error?.status === 404;
  const beyondLink = portal && error?.code === "permission_denied";
  return (
    <>
      <Head title={title} />
      <div class="stack">
        <div class="note bad" role="alert">
          <b>
            {notFound
              ? "This page does not exist, or you have no access to it."
              : beyondLink
              ? "Your link does not allow this."
              : error?.message ?? "Cannot complete the request: an internal error occurred."}
          </b>
          <p>
            {notFound
              ? "Check the URL, and that you are signed in to the right account."
              : beyondLink
              ? "Ask whoever gave you the link for one that does."
              : error?.code === "unavailable"
              ? "Reload the page in a moment. If you changed something, first check whether it was saved."
              : error?.fix ?? "Reload the page in a moment. If it persists, report the request id."}
          </p>
        </div>
        <p class="small muted">
          Request id <code>{requestId}</code>
        </p>
        <Support look={look} />
        <p>
          {signedIn || look === null
            ? <a href="/console">{signedIn ? "Go to the dashboard" : "Sign in"}</a>
            : <BackLink look={look} />}
        </p>
      </div>
    </>
  );
}
