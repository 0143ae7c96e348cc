// Tells the server the browser's time zone, in a cookie. A page that was rendered in another zone loads again, once.
(function reportZone() {
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const stored = () => document.cookie.split("; ").filter((pair) => pair.startsWith("pm_zone="));
  const isStored = () => stored().includes(`pm_zone=${zone}`);
  try {
    if (!zone || isStored() || (zone === "UTC" && stored().length === 0)) return;
    const site = parent === self ? "SameSite=Lax" : "SameSite=None; Secure; Partitioned";
    const path = new URL("..", document.currentScript.src).pathname.slice(0, -1);
    document.cookie = `pm_zone=${zone}; Path=${path}; Max-Age=31536000; ${site}`;
    // The response to a form is never loaded again: it may show a secret.
    if (isStored() && document.querySelector("[data-reloadable]") !== null) location.reload();
  } catch {
    // A sandboxed frame has no cookies. Its pages stay in UTC.
  }
})();
