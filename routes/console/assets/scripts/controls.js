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
    if (text === "" || group.hidden) continue;
    for (let fold = group; fold; fold = fold.parentElement.closest("details")) fold.open = true;
  }
});
on(
  "keydown",
  "form[method=post] [data-filter]",
  (_, event) => event.key === "Enter" && event.preventDefault(),
);

/** It throws unless the file is UTF-8. UTF-16 without a byte order mark shows in its NUL characters. */
async function textOfFile(file) {
  const text = new TextDecoder("utf-8", { fatal: true }).decode(await file.arrayBuffer());
  if (text.includes("\0")) throw new TypeError("The file has NUL characters.");
  return text;
}

/** A data URL. It throws if the browser cannot draw the image. */
async function imageOfFile(file) {
  const reader = new FileReader();
  await new Promise((onloadend) => Object.assign(reader, { onloadend }).readAsDataURL(file));
  await Object.assign(new Image(), { src: reader.result ?? "" }).decode();
  return reader.result;
}

// `data-file-for="id"`: a chosen file becomes the text of that field. It is an image unless `data-as-text` names its format.
on("change", "[data-file-for]", async (input) => {
  const [file] = input.files, field = document.getElementById(input.dataset.fileFor);
  if (!file) return;
  const [read, problem] = "asText" in input.dataset
    ? [textOfFile, `it is binary, or its encoding is not UTF-8. Save it as ${input.dataset.asText} in UTF-8`]
    : [imageOfFile, "it cannot be shown as an image. Export it again as PNG, WebP, or SVG in UTF-8"];
  const text = file.size === 0 ? "" : await read(file).catch(() => null);
  input.parentElement.querySelector("[data-file-error]")?.remove();
  if (text?.trim()) {
    field.value = text;
    return field.dispatchEvent(new Event("input", { bubbles: true }));
  }
  const note = Object.assign(document.createElement("p"), { className: "error", role: "alert" });
  note.dataset.fileError = "";
  note.textContent = `Cannot load ${file.name}: ${text === null ? problem : "it is empty"}.`;
  input.value = "";
  input.after(note);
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

// The picker of event types: "All" and single types exclude each other, and each group counts its ticks.
on("input", ".picker :is([name=all], [name=events])", async (input) => {
  const picker = input.closest(".picker");
  if (input.name === "events") picker.querySelector("[name=all]").checked = false;
  else {
    for (const box of picker.querySelectorAll("input[name=events]")) box.checked = false;
    for (const area of picker.querySelectorAll("textarea")) area.value = "";
  }
  for (const group of picker.querySelectorAll("[data-group]")) {
    const { length } = group.querySelectorAll(":checked");
    group.querySelector("[data-selected]").textContent = length > 0 ? `${length} selected` : "";
  }
  // The example beside the form follows the type that was ticked last.
  if (input.name === "all" || !input.checked || !document.getElementById("example")?.offsetWidth) return;
  const url = new URL(location.href), action = ++actions;
  url.searchParams.set("events", input.value);
  const { page } = await load(url).catch(() => ({}));
  if (page && action === actions) update("example", page);
});
