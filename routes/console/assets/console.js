// deno-lint-ignore-file layers/effects -- it runs in the browser
// What pages gain from a script: live parts, copying, forms that are sent once. Everything works without it.
"use strict";

/**
 * `data-live="3000"`: fetches the same page every 3 s and renews this element, unless it is paused or hidden. With it
 * go the page's title and the elements whose `data-with` names it.
 */
function keepLive(part) {
  const every = Number(part.dataset.live);
  const bar = document.querySelector(`[data-live-for="${part.id}"]`);
  const button = bar?.querySelector("button");
  const said = bar?.querySelector("[data-live-said]");
  let paused = false, failed = 0;
  if (button) {
    button.hidden = false;
    button.addEventListener("click", () => {
      paused = !paused;
      button.textContent = paused ? "Resume updates" : "Pause updates";
      say(paused ? "Paused" : "Live");
      if (!paused) refresh();
    });
  }
  const say = (text) => {
    if (said && said.textContent !== text) said.textContent = text;
  };
  say("Live");

  async function refresh() {
    if (paused || document.hidden || busy()) return;
    try {
      const response = await fetch(location.href, { headers: { accept: "text/html" }, redirect: "error" });
      const page = new DOMParser().parseFromString(await response.text(), "text/html");
      const fresh = page.getElementById(part.id);
      if (!response.ok || fresh === null) throw new Error(String(response.status));
      if (paused || busy()) return;
      document.title = page.title;
      for (const old of [part, ...document.querySelectorAll(`[data-with="${part.id}"]`)]) {
        const other = page.getElementById(old.id);
        if (other !== null && other.innerHTML !== old.innerHTML) old.replaceChildren(...other.childNodes);
      }
      failed = 0;
      say("Live");
      if (fresh.dataset.live === undefined) {
        paused = true;
        say("Finished");
        if (button) button.hidden = true;
        clearInterval(timer);
      }
    } catch {
      failed++;
      say(`Not updated: the server did not respond${failed > 1 ? ` ${failed} times` : ""}`);
    }
  }
  /**
   * Whether somebody is using the part: a control in it has the focus, or text in it is
   * selected. Then it stays.
   */
  function busy() {
    const selection = document.getSelection();
    return part.contains(document.activeElement) ||
      (selection !== null && !selection.isCollapsed && part.contains(selection.anchorNode));
  }
  const timer = setInterval(refresh, every);
  document.addEventListener("visibilitychange", refresh);
}

/** `data-copy="id"`: copies that element's text. */
function offerCopy(button) {
  button.hidden = false;
  button.addEventListener("click", async () => {
    const label = button.textContent;
    try {
      await navigator.clipboard.writeText(document.getElementById(button.dataset.copy).textContent);
      button.textContent = "Copied";
    } catch {
      button.textContent = "Press Ctrl+C";
      document.getSelection().selectAllChildren(document.getElementById(button.dataset.copy));
    }
    setTimeout(() => (button.textContent = label), 2000);
  });
}

/** `data-all="name"`: while this box is ticked, the fields of that name are locked. */
function bindAll(box) {
  const others = document.querySelectorAll(`[name="${box.dataset.all}"]`);
  const apply = () => others.forEach((other) => (other.disabled = box.checked));
  box.addEventListener("change", apply);
  apply();
}

/** `/` leads to the search, unless somebody is typing. */
addEventListener("keydown", (event) => {
  const find = document.getElementById("find");
  if (event.key !== "/" || event.ctrlKey || event.metaKey || event.altKey || find === null) return;
  if (event.target.closest("input, select, textarea, [contenteditable]")) return;
  event.preventDefault();
  find.focus();
  find.select();
});

/** A second click does not send a form again. */
function sendOnce(form) {
  form.addEventListener("submit", ({ submitter }) => {
    const buttons = form.querySelectorAll("button");
    setTimeout(() => buttons.forEach((button) => (button.disabled = true)));
    const busy = submitter?.dataset.busy
      ? submitter
      : form.querySelector("button[data-busy]:not([formaction])");
    if (busy) busy.textContent = busy.dataset.busy;
  });
}
/** `data-into="id"`: the answer renews that element. The rest of the page, such as a secret, stays as it is. */
function sendInto(form) {
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    const part = document.getElementById(form.dataset.into);
    const fields = new URLSearchParams(new FormData(form));
    const response = await fetch(form.action, { method: "POST", body: fields }).catch(() => null);
    const page = new DOMParser().parseFromString(await response?.text() ?? "", "text/html");
    const fresh = page.getElementById(part.id) ?? page.getElementById("main");
    if (fresh === null) return location.reload(); // nothing came back
    for (const old of document.querySelectorAll(`[data-with="${part.id}"]`)) {
      if (!part.contains(old)) old.replaceChildren(...page.getElementById(old.id)?.childNodes ?? []);
    }
    part.replaceChildren(...fresh.childNodes);
    wire(part);
  });
}

/** `data-at-once`: a form that needs nobody. `navigator.cookieEnabled` does not tell whether a partitioned cookie is kept. */
const sendAtOnce = (form) => form.requestSubmit();

addEventListener("pageshow", (event) => {
  if (event.persisted) location.reload();
});

/** `data-file-for="id"`: a chosen file becomes the text of that field, as a data URL unless it has `data-as-text`. */
function readInto(input) {
  input.hidden = false;
  input.addEventListener("change", () => {
    const reader = new FileReader(), field = document.getElementById(input.dataset.fileFor);
    reader.addEventListener("load", () => {
      field.value = reader.result;
      field.dispatchEvent(new Event("input", { bubbles: true }));
    });
    if (input.files.length === 0) return;
    if ("asText" in input.dataset) reader.readAsText(input.files[0]);
    else reader.readAsDataURL(input.files[0]);
  });
}

/** The preview of the portal shows what is typed. */
function keepPreview(theme) {
  const scriptUrl = document.currentScript.src;
  const show = {
    name: (text) =>
      document.querySelectorAll(".preview .brand span:last-child").forEach((
        span,
      ) => (span.textContent = text)),
    color: (text) =>
      /^#[0-9a-f]{6}$/i.test(text) &&
      (theme.href = new URL(`theme-${text.slice(1).toLowerCase()}.css`, scriptUrl)),
    logo: (text) => {
      if (!text.startsWith("data:image/")) return;
      document.querySelectorAll(".preview .brand").forEach((brand) => {
        const image = document.createElement("img");
        image.src = text;
        image.alt = "";
        brand.firstElementChild.replaceWith(image);
      });
    },
  };
  for (const [id, apply] of Object.entries(show)) {
    const field = document.getElementById(id);
    field.addEventListener("input", () => apply(field.value.trim()));
  }
}

/**
 * `data-embed-origins`: in a frame, tells the embedding page how high the content is, as svix-react's `fullSize`
 * expects. The browser has already refused any parent that is not one of these origins.
 */
function reportHeight(root) {
  const main = document.getElementById("main"), minHeight = 650;
  if (parent === self || main === null) return;
  root.classList.add("embedded");
  const listed = root.dataset.embedOrigins.split(" "), actual = location.ancestorOrigins?.[0];
  const origins = listed.includes(actual) ? [actual] : listed;
  const observer = new ResizeObserver(() => {
    const top = document.querySelector(".app") === null ? 0 : main.getBoundingClientRect().top + scrollY;
    const height = Math.max(minHeight, Math.ceil(top + main.getBoundingClientRect().height));
    for (const origin of origins) {
      parent.postMessage({ type: "svix.iframe-resizer-height", payload: { height } }, origin);
    }
  });
  document.querySelectorAll("#main, .side").forEach((part) => observer.observe(part));
}

function wire(part) {
  part.querySelectorAll("[data-copy]").forEach(offerCopy);
  part.querySelectorAll("[data-all]").forEach(bindAll);
  part.querySelectorAll("form[method=post]").forEach(sendOnce);
  part.querySelectorAll("[data-into]").forEach(sendInto);
}
wire(document);
document.querySelectorAll("[data-live]").forEach(keepLive);
document.querySelectorAll("[data-file-for]").forEach(readInto);
document.querySelectorAll("#preview-theme").forEach(keepPreview);
document.querySelectorAll("[data-embed-origins]").forEach(reportHeight);
document.querySelectorAll("[data-at-once]").forEach(sendAtOnce);
