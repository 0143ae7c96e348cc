// `data-recount`: the dialog opened with a quick, partial count. This button fetches a fuller one.
function recount() {
  const button = document.querySelector("[data-recount]");
  button?.removeAttribute("data-recount");
  button?.click();
}
document.addEventListener("updated", recount);
document.addEventListener("DOMContentLoaded", recount);
