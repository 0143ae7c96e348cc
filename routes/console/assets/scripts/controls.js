// deno-lint-ignore-file layers/effects -- it runs in the browser
// Copy buttons, list filters, file fields and the search shortcut.

/** A frame without `allow="clipboard-write"`, or a page without TLS, can only copy with the older command. */
async function copyText(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const supply = (event) => {
      event.clipboardData.setData("text/plain", text);
      event.preventDefault();
    };
    document.addEventListener("copy", supply);
    const isCopied = document.execCommand("copy");
    document.removeEventListener("copy", supply);
    return isCopied;
  }
}

// `data-copy="id"`: copies that element's text, or else selects it.
on("click", "[data-copy]", async (button) => {
  const source = document.getElementById(button.dataset.copy), isCopied = await copyText(source.textContent);
  if (!isCopied) {
    source.hidden = false;
    getSelection().selectAllChildren(source);
  }
  if (button.dataset.copied) return;
  const { className } = button, label = [...button.childNodes];
  button.dataset.copied = String(isCopied);
  button.classList.remove("square");
  button.replaceChildren(isCopied ? "Copied" : "Press Ctrl+C");
  setTimeout(() => {
    delete button.dataset.copied;
    Object.assign(button, { className }).replaceChildren(...label);
  }, 2000);
});

// `data-filter="id"`: hides each `data-item` of that element that lacks the typed text, and each emptied `data-group`.
on("input", "[data-filter]", (input) => {
  const list = document.getElementById(input.dataset.filter), text = input.value.trim().toLowerCase();
  for (const item of list.querySelectorAll("[data-item]")) {
    item.hidden = !`${item.dataset.item} ${item.textContent}`.toLowerCase().includes(text);
  }
  for (const group of list.querySelectorAll("[data-group]")) {
    group.hidden = group.querySelector("[data-item]:not([hidden])") === null;
    if (text !== "") group.open = true;
  }
});
on(
  "keydown",
  "form[method=post] [data-filter]",
  (_, event) => event.key === "Enter" && event.preventDefault(),
);

// `data-file-for="id"`: a chosen file becomes the text of that field, as a data URL unless it has `data-as-text`.
on("change", "[data-file-for]", (input) => {
  const reader = new FileReader(), field = document.getElementById(input.dataset.fileFor);
  reader.addEventListener("load", () => {
    field.value = reader.result;
    field.dispatchEvent(new Event("input", { bubbles: true }));
  });
  if (input.files.length === 0) return;
  if ("asText" in input.dataset) reader.readAsText(input.files[0]);
  else reader.readAsDataURL(input.files[0]);
});

// `/` opens the search, unless somebody is typing.
on("keydown", "body", (_, event) => {
  if (event.key !== "/" || event.ctrlKey || event.metaKey || event.altKey) return;
  const search = document.getElementById("find") ?? document.querySelector("[type=search]");
  if (search === null || event.target.closest("input, select, textarea, dialog")) return;
  event.preventDefault();
  search.closest("[popover]")?.showPopover();
  search.focus();
  search.select();
});
