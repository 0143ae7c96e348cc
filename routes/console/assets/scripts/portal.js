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

document.querySelectorAll("#preview-theme").forEach(keepPreview);
document.querySelectorAll("[data-embed-origins]").forEach(reportHeight);
// `data-at-once`: a form that needs nobody. `navigator.cookieEnabled` does not tell whether a partitioned cookie is kept.
document.querySelectorAll("[data-at-once]").forEach((form) => form.requestSubmit());
