// deno-lint-ignore-file layers/effects -- it runs in the browser
// Continues an event search: it follows the link that a visitor without JavaScript would, and appends the rows.

function continueSearch(scan) {
  /** The search pauses when it has added so many rows. */
  const PAGE_ROWS = 25;
  const events = document.getElementById("events"), status = scan.querySelector("[role=status]");
  const actions = scan.querySelector(".row"), button = document.createElement("button");
  const restarts = scan.querySelector("[data-restart]") !== null;
  const next = () => scan.querySelector("[data-next]");
  const rowCount = () => events.querySelectorAll("tbody tr").length;
  let running = null;

  function showButton() {
    const link = next();
    if (link === null) return button.remove();
    link.hidden = true;
    button.textContent = running === null ? link.textContent : "Stop searching";
  }

  function show(page) {
    const fresh = page.getElementById("scan"), body = events.querySelector("tbody");
    if (body === null) scan.before(...page.querySelectorAll("#events .scroll"));
    else body.append(...page.querySelectorAll("#events tbody tr"));
    if (!restarts) fresh.querySelector("[data-restart]")?.remove();
    status.replaceChildren(...fresh.querySelector("[role=status]").childNodes);
    scan.querySelectorAll("progress, .row > a").forEach((old) => old.remove());
    status.after(...fresh.querySelectorAll("progress"));
    actions.append(...fresh.querySelectorAll(".row > a"));
  }

  async function run(wanted) {
    const { signal } = running = new AbortController();
    scan.querySelector(".error")?.remove();
    try {
      while (next() !== null && rowCount() < wanted) {
        showButton();
        const response = await fetch(next().href, { signal, redirect: "error" });
        const page = new DOMParser().parseFromString(await response.text(), "text/html");
        if (page.getElementById("scan") === null) throw new Error(String(response.status));
        show(page);
      }
    } catch (error) {
      if (signal.aborted) return;
      const note = Object.assign(document.createElement("span"), { className: "error", role: "alert" });
      note.textContent = error.message === "429"
        ? "The search was interrupted by a rate limit. Continue in a moment."
        : "The search was interrupted. Continue, or reload the page.";
      actions.append(note);
    } finally {
      running = null;
      showButton();
    }
  }

  Object.assign(button, { type: "button", className: "button small" });
  button.addEventListener("click", () => running === null ? run(rowCount() + PAGE_ROWS) : running.abort());
  actions.prepend(button);
  showButton();
  if (next()?.dataset.next === "scan") run(PAGE_ROWS);
}

document.querySelectorAll("#scan").forEach(continueSearch);
