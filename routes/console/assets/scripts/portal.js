// deno-lint-ignore-file layers/effects -- it runs in the browser
// The portal's side of a frame, and the console's preview. `frame-ancestors` has already refused any other parent.

function embed(root) {
  const hasOwnScheme = "scheme" in root.dataset;
  root.classList.add("embedded");
  /** `height` is for svix-react, `contentHeight` for embed.js. An open dialog or menu makes room for itself. */
  function reportHeight(news = {}) {
    const bottoms = [...document.querySelectorAll("dialog[open], :popover-open")]
      .map((box) => Math.max(0, box.offsetTop) + box.scrollHeight + 24);
    const contentHeight = Math.max(root.offsetHeight + 1, ...bottoms);
    const payload = { height: Math.max(650, contentHeight), contentHeight, ...news };
    parent.postMessage({ type: "svix.iframe-resizer-height", payload }, "*");
  }
  const sizes = new ResizeObserver(() => reportHeight());
  sizes.observe(root);
  // The frame is as tall as its content, so only the application's page can scroll to an anchor.
  const anchor = () => document.getElementById(location.hash.slice(1));
  function reportAnchor() {
    if (anchor()) reportHeight({ anchorTop: anchor().getBoundingClientRect().top + scrollY });
  }
  reportHeight({ isNewPage: true, hasAnchor: anchor() !== null });
  document.addEventListener("replaced", () => reportHeight({ isNewPage: true }));
  // `:target`, which changes a phone's layout, is set after these events.
  for (const type of ["load", "popstate"]) addEventListener(type, () => setTimeout(reportAnchor));
  document.addEventListener("toggle", ({ target }) => {
    if (target.matches("dialog, [popover]")) sizes.observe(target.firstElementChild);
    if (target.matches(":popover-open")) target.scrollIntoView({ block: "nearest" });
  }, true);

  // The frame may be taller than the window. A dialog opens in the part that is on the screen.
  const view = new IntersectionObserver(([{ intersectionRect }]) => {
    root.style.setProperty("--visible-top", `${intersectionRect.top}px`);
    view.disconnect();
  });
  for (const type of ["pointerdown", "keydown", "click"]) {
    on(type, "a[data-dialog]", () => view.observe(root));
  }

  addEventListener("message", ({ source, data }) => {
    if (source !== parent || data?.type !== "portal.scheme") return;
    if (!hasOwnScheme) Object.assign(root.dataset, { scheme: data.scheme, followsHost: "" });
    reportHeight();
  });
}

/** The preview shows the branding as it is typed, and loads again when something was saved. */
function keepPreview(frame) {
  const scriptUrl = document.currentScript.src, field = (name) => document.querySelector(`[name=${name}]`);
  const theme = Object.assign(document.createElement("link"), { rel: "stylesheet" });
  function show(event) {
    const page = frame.contentDocument, brand = page?.querySelector(".brand.own");
    if (!brand) return;
    field("standalone").checked ||= ["name", "logo"].includes(event?.target.name);
    page.documentElement.classList.toggle("embedded", !field("standalone").checked);
    page.documentElement.dataset.scheme = field("dark").checked ? "dark" : "light";
    const [name, logo, color] = ["name", "logo", "color"].map((id) => field(id)?.value.trim());
    if (name) brand.lastElementChild.textContent = name;
    if (logo?.startsWith("data:image/")) Object.assign(brand.firstElementChild, { src: logo, hidden: false });
    if (!/^#[0-9a-f]{6}$/i.test(color)) return;
    theme.href = new URL(`theme-${color.slice(1).toLowerCase()}.css`, scriptUrl);
    if (!page.contains(theme)) page.head.append(theme);
  }
  field("dark").checked = matchMedia("(prefers-color-scheme: dark)").matches;
  frame.addEventListener("load", show);
  document.addEventListener("input", show);
  document.addEventListener("updated", () => frame.contentWindow.location.reload());
}

if (parent !== self) embed(document.documentElement);
document.querySelectorAll("#preview iframe").forEach(keepPreview);
// `data-at-once`: a form that needs nobody. `navigator.cookieEnabled` does not tell whether a partitioned cookie is kept.
document.querySelectorAll("[data-at-once]").forEach((form) => form.requestSubmit());
