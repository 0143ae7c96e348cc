// deno-lint-ignore-file layers/effects -- it runs in the browser
// What pages gain from a script: copying, one language for all examples, "/" for the search.
"use strict";

for (const block of document.querySelectorAll(".code")) {
  const button = document.createElement("button");
  button.textContent = "Copy";
  button.addEventListener("click", async () => {
    const code = block.querySelector("code");
    try {
      await navigator.clipboard.writeText(code.textContent);
      button.textContent = "Copied";
    } catch {
      getSelection().selectAllChildren(code);
      button.textContent = "Press Ctrl+C";
    }
    setTimeout(() => (button.textContent = "Copy"), 2000);
  });
  block.append(button);
}

// Whoever chooses a language wants it everywhere, also on the next page.
const choose = (language) => {
  for (const choice of document.querySelectorAll(".tabs > input")) {
    if (choice.value === language) choice.checked = true;
  }
};
try {
  choose(localStorage.getItem("language"));
} catch {
  // this browser keeps nothing
}
addEventListener("change", ({ target }) => {
  if (!target.matches(".tabs > input")) return;
  const top = target.getBoundingClientRect().top;
  choose(target.value);
  scrollBy(0, target.getBoundingClientRect().top - top);
  try {
    localStorage.setItem("language", target.value);
  } catch {
    // this browser keeps nothing
  }
});

addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.ctrlKey || event.metaKey || event.altKey || event.target.matches("input")) {
    return;
  }
  event.preventDefault();
  document.getElementById("site-search").focus();
});

// The open topic may lie below the navigation's visible part.
const navigation = document.querySelector("nav"),
  topic = navigation.querySelector("[aria-current]")?.closest("ul");
if (topic) navigation.scrollTop = topic.offsetTop + topic.offsetHeight - navigation.clientHeight;

// An old link may name a section that is on another page. The overview of the reference links to every route, and the
// search finds a guide's heading.
if (location.hash !== "" && document.getElementById(decodeURIComponent(location.hash.slice(1))) === null) {
  const moved = [...document.querySelectorAll("main a")].find((link) => link.hash === location.hash);
  const overview = /^.*\/docs\/api(?=\/)/.exec(location.pathname)?.[0];
  if (moved !== undefined) location.replace(moved.href);
  else if (overview !== undefined) location.replace(overview + location.hash);
  else offerSearch(decodeURIComponent(location.hash.slice(1)).replaceAll("-", " ").slice(0, 100));
}

function offerSearch(words) {
  const form = document.querySelector("form"), query = new URLSearchParams(new FormData(form));
  query.set("q", words);
  const note = document.createElement("p"), link = document.createElement("a");
  link.href = `${form.action}?${query}`;
  link.textContent = "Search for it";
  note.append("The section that your link names has moved. ", link, ".");
  document.querySelector("h1").after(note);
}
