// deno-lint-ignore-file no-unused-vars -- the scripts share one scope
// Keeps Back, Forward and a reload working: after a form, and in an application that holds the portal's page in its URL.

// A browser cannot return to the response to a POST, and a frame then shows an error. This turns its entry into a GET.
const { reopen } = document.documentElement.dataset;
if (reopen) {
  const usesReferrer = reopen === "referrer" && document.referrer.startsWith(`${location.origin}/`);
  history.replaceState(null, "", usesReferrer ? document.referrer : location.href);
}

/**
 * With `data-url-param` the application's page adds the history entries (embed.js), and the frame adds none. Browsers lose
 * the entries of a frame that a script creates again, as a single-page application does.
 */
let hostKeepsHistory = false;
let reportedPage;

/** Tells the application which page this is, without the session's path and the tenant. A notice has no page. */
function reportPage() {
  if (!hostKeepsHistory) return;
  const url = new URL(location.href),
    [, mount, path] = /^(.*?\/console\/p\/\w+)(?:\/ten_\w+)?(.*)/.exec(url.pathname) ?? [];
  url.search = new URLSearchParams([...url.searchParams].filter(([name, value]) => value && name !== "done"));
  const page = mount && document.body.matches(".portal") ? path + url.search + url.hash : null;
  if (page === reportedPage) return;
  const isRestored = reportedPage === undefined &&
    performance.getEntriesByType("navigation")[0]?.type === "back_forward";
  reportedPage = page;
  parent.postMessage({ type: "portal.page", page, mount, isRestored }, "*");
}

const askForEntry = () => parent.postMessage({ type: "portal.navigate" }, "*");

/** Loads a page as a new history entry. */
function visit(url) {
  if (!hostKeepsHistory) return location.assign(url);
  askForEntry();
  location.replace(url);
}

/** Changes the URL after an update in place. */
function setUrl(url, isNewEntry) {
  if (isNewEntry && hostKeepsHistory) askForEntry();
  history[isNewEntry && !hostKeepsHistory ? "pushState" : "replaceState"](null, "", url);
  reportPage();
}

addEventListener("message", ({ source, data }) => {
  if (source !== parent || data?.type !== "portal.scheme") return;
  hostKeepsHistory = data.keepsHistory === true;
  reportPage();
});
addEventListener("hashchange", reportPage);
// The window gets a click after the document's listeners have had their turn.
addEventListener("click", (event) => {
  const link = event.target.closest?.("a[href]:not([target], [download])");
  if (!hostKeepsHistory || !link || event.defaultPrevented) return;
  if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  visit(link.getAttribute("href"));
});
