// deno-lint-ignore-file layers/effects -- it runs in the browser
// Updates parts of a page in place, from the same HTML that a visitor without JavaScript gets.
"use strict";

/** Listens on the document, so that elements which arrive later work too. */
function on(type, selector, handle) {
  document.addEventListener(type, (event) => {
    const element = event.target.closest?.(selector);
    if (element) handle(element, event);
  });
}

async function load(url, init) {
  const response = await fetch(url, init);
  return { response, page: new DOMParser().parseFromString(await response.text(), "text/html") };
}

const idOf = (node) => node?.getAttribute?.("id");

/** Makes `old` like `fresh`. Nodes that stay keep their focus, scroll position, typed text and open state. */
function patch(old, fresh, keeps) {
  if (old.isEqualNode(fresh)) return;
  const identity = (node) => [node.nodeName, idOf(node), node.getAttribute?.("name")].join();
  if (!(old instanceof Element) || identity(old) !== identity(fresh)) return old.replaceWith(fresh);
  if (keeps(old) || old.matches("[data-live-for]")) return;
  for (const name of old.getAttributeNames()) {
    if (name !== "open" && !fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (name === "open" && keeps === isInUse) continue; // a live update opens nothing that the visitor has closed
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  // A child with an id is matched by it, so a note or a row that appears above it replaces nothing.
  const news = [...fresh.childNodes], ids = new Set(news.map(idOf));
  for (const node of [...old.children]) if (idOf(node) && !ids.has(idOf(node))) node.remove();
  news.forEach((node, i) => {
    const here = old.childNodes[i] ?? null;
    const match = idOf(node)
      ? [...old.children].find((child) => idOf(child) === idOf(node))
      : !idOf(here) && here;
    if (!match) return old.insertBefore(node, here);
    while (old.childNodes[i] && old.childNodes[i] !== match) old.childNodes[i].remove();
    patch(match, node, keeps);
  });
  [...old.childNodes].slice(news.length).forEach((node) => node.remove());
}

/** Updates the element with this id, and those whose `data-with` names it. False: the page has no such element. */
function update(id, page, keeps = () => false) {
  if (page.getElementById(id) === null || document.getElementById(id) === null) return false;
  const parts = [...document.querySelectorAll(`#${id}, [data-with~="${id}"], [data-with="*"]`)];
  for (const old of parts.filter((part) => !parts.some((outer) => outer !== part && outer.contains(part)))) {
    const fresh = page.getElementById(old.id);
    if (fresh !== null) patch(old, fresh, keeps);
  }
  document.dispatchEvent(new Event("updated"));
  return true;
}

/** Counts what the visitor has asked for, so that a late response never replaces a newer one. */
let actions = 0;
/** The number of the latest click or submission. Only a later one cancels a link, and no response to an earlier one. */
let latestAction = 0;
/** When each live part was last updated. Infinity: its request is running. */
const updatedAt = new WeakMap();

/** A live update leaves open menus and selected text alone, and moves no row from under the keyboard. */
function isInUse(element) {
  const selection = getSelection();
  return element.matches("[aria-busy], [data-copied], form:has([data-failure]), :popover-open") ||
    element.matches(":is(tbody, ul, ol):has(:focus-visible, :popover-open)") ||
    !selection.isCollapsed && element.matches("tbody, ul, ol, pre, p, dd") &&
      element.contains(selection.anchorNode);
}

/**
 * `data-live="3000"`: updates the element every 3 s, until it loses the attribute or its toggle is off. `data-live-query`
 * is added to the URL, so that a row which is open by default stays open.
 */
async function refresh(part) {
  const toggle = document.querySelector(`[data-live-for="${part.id}"]`), before = actions;
  const isPaused = () => document.hidden || toggle?.ariaPressed === "false" || actions !== before;
  if (!updatedAt.has(part)) updatedAt.set(part, performance.now());
  if (isPaused() || performance.now() - updatedAt.get(part) < Number(part.dataset.live)) return;
  updatedAt.set(part, Infinity);
  const init = { redirect: "error", signal: AbortSignal.timeout(30_000) };
  const url = new URL(location.href);
  for (const entry of new URLSearchParams(part.dataset.liveQuery)) url.searchParams.set(...entry);
  const { response, page } = await load(url, init).catch(() => ({}));
  updatedAt.set(part, performance.now());
  if (isPaused()) return;
  const isUpdated = response?.ok && update(part.id, page, isInUse);
  if (isUpdated) document.title = page.title;
  if (toggle === null) return;
  toggle.firstElementChild.className = isUpdated ? "dot ok" : "dot bad";
  toggle.lastChild.textContent = isUpdated ? "Live" : "Offline";
}
setInterval(() => document.querySelectorAll("[data-live]").forEach(refresh), 250);
on("click", "[data-live-for]", (toggle) => toggle.ariaPressed = String(toggle.ariaPressed === "false"));

/**
 * A form is sent once. With `data-into="id"`, on the form or its button, the response updates that element and the rest
 * of the page stays. With `data-follow` too, the response's URL becomes the page's, which live updates then load.
 */
on("submit", "form", async (form, event) => {
  if (event.defaultPrevented) return;
  if (form.ariaBusy) return event.preventDefault();
  const { submitter } = event, { into, follow, auto, busy } = { ...form.dataset, ...submitter?.dataset };
  const attribute = (name) => submitter?.getAttribute(`form${name}`) ?? form.getAttribute(name);
  const isPost = attribute("method") === "post", label = [...submitter?.childNodes ?? []];
  if (isPost && auto === undefined && (into || !attribute("target"))) form.ariaBusy = "true";
  if (busy) submitter?.replaceChildren(busy);
  if (!into && (!hostKeepsHistory || attribute("target"))) return;
  event.preventDefault();
  const url = new URL(attribute("action") ?? "", location.href), action = latestAction = ++actions;
  const body = new URLSearchParams(new FormData(form, submitter));
  if (!isPost) url.search = body;
  if (!isPost && !into) return visit(url);
  const { response, page } = await load(url, isPost ? { method: "POST", body } : {}).catch(() => ({}));
  if (auto !== undefined && action !== actions) return;
  actions++;
  form.ariaBusy = null;
  if (busy) submitter?.replaceChildren(...label);
  form.querySelector("[data-failure]")?.remove();
  if (into && page && update(into, page)) {
    if (follow !== undefined && (response.redirected || !isPost)) {
      setUrl(response.url + location.hash, false);
      shownUrl &&= location.pathname + location.search;
      if (isPost) document.querySelector(`[data-live-for="${into}"]`)?.setAttribute("aria-pressed", "true");
    }
  } else if (response?.redirected) visit(response.url);
  else if (!into && page?.getElementById("main")) showPage(page);
  else showFailure(form, page?.querySelector("main [role=alert]") ?? page?.querySelector("main p"));
});

/** Shows the response to a form in place of this page. */
function showPage({ body, title }) {
  Object.assign(document, { body, title });
  document.getElementById("main").focus({ preventScroll: true });
  for (const type of ["updated", "replaced"]) document.dispatchEvent(new Event(type));
}

/** Shows the error in the form, so that typed text and a secret on the page are not lost. */
function showFailure(form, reason) {
  const note = Object.assign(document.createElement("p"), { className: "error", role: "alert" });
  note.dataset.failure = "";
  note.textContent = reason?.textContent ?? "The server did not respond. Try again.";
  form.append(note);
}

// `data-auto`: this button is pressed whenever a field of its form changes. `data-auto="type"`: only for that field.
on("change", "form:has([data-auto])", (form, { target }) => {
  const button = form.querySelector("[data-auto]");
  if (["", "true", target.name].includes(button.dataset.auto)) form.requestSubmit(button);
});

/** Handles a link's plain click with its page. If `show` returns false, the browser opens the link. */
function onLink(selector, show) {
  on("click", selector, async (link, event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    const action = latestAction = ++actions, { href } = link, { page } = await load(href).catch(() => ({}));
    if (action !== latestAction) return;
    actions++;
    if (!page || !show(page, link, href)) visit(href);
  });
}

// `data-into` on a link: its page updates that element, and its URL becomes the page's.
onLink("a[data-into]", (page, link, href) => {
  if (!update(link.dataset.into, page)) return false;
  setUrl(href, true);
  shownUrl = location.pathname + location.search;
  // A phone shows the target instead of the list, and only a navigation sets `:target`.
  if (location.hash && matchMedia("(width <= 720px)").matches) location.replace(href);
  const target = document.getElementById(location.hash.slice(1));
  target?.focus({ preventScroll: true });
  target?.querySelector("h2")?.scrollIntoView({ block: "nearest" });
  return true;
});
let shownUrl = null;
addEventListener("popstate", () => {
  if (hostKeepsHistory) return;
  setTimeout(() =>
    shownUrl !== null && shownUrl !== location.pathname + location.search && location.reload()
  );
});
addEventListener("pageshow", (event) => event.persisted && location.reload());

// `data-dialog`: the `Dialog` of the link's page opens over this page.
onLink("a[data-dialog]", (page, link) => {
  const content = page.getElementById("dialog"), dialog = document.createElement("dialog");
  if (content === null || document.getElementById("dialog") !== null) return false;
  link.closest(":popover-open")?.hidePopover();
  dialog.setAttribute("aria-labelledby", "dialog-title");
  dialog.append(content);
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
  document.dispatchEvent(new Event("updated"));
  return true;
});
on("click", "dialog [data-close]", (link, event) => {
  event.preventDefault();
  link.closest("dialog").close();
});
