// Runs in the application's page. Each <iframe data-portal>, also one that is added later, is sized to its content and
// takes the page's light or dark mode.
(() => {
  const POLL_MS = 250;
  const portals = () => [...document.querySelectorAll("iframe[data-portal]")];
  const pixel = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
  /** The text colour around each frame when its page was last told the mode. */
  const colours = new WeakMap();

  /** Pages switch modes by class, attribute or media query. In all of them, light text means a dark page. */
  function schemeOf(textColour) {
    pixel.reset();
    pixel.fillStyle = textColour;
    pixel.fillRect(0, 0, 1, 1);
    const [red, green, blue] = pixel.getImageData(0, 0, 1, 1).data;
    return 0.3 * red + 0.59 * green + 0.11 * blue > 140 ? "dark" : "light";
  }

  function sendScheme(frame) {
    const { color } = getComputedStyle(frame);
    if (colours.get(frame) === color) return;
    colours.set(frame, color);
    const scheme = frame.style.colorScheme = schemeOf(color);
    frame.contentWindow.postMessage({ type: "portal.scheme", scheme }, "*");
  }

  /** Scrolls to a point `top` px down the frame, unless it is already in the upper half of the window. */
  function reveal(frame, top) {
    const y = frame.getBoundingClientRect().top + top, { scrollMarginTop } = frame.style;
    if (y >= 0 && y < innerHeight / 2) return;
    // Unlike `scrollBy`, this also scrolls the containers around the frame, and keeps the page's room for a fixed header.
    frame.style.scrollMarginTop = `${parseFloat(getComputedStyle(frame).scrollMarginTop) - top}px`;
    frame.scrollIntoView();
    frame.style.scrollMarginTop = scrollMarginTop;
  }

  addEventListener("message", ({ source, data }) => {
    const frame = portals().find(({ contentWindow }) => contentWindow === source);
    if (!frame || data?.type !== "svix.iframe-resizer-height") return;
    frame.style.height = `${Number(data.payload.contentHeight)}px`;
    const { isNewPage, hasAnchor, anchorTop } = data.payload, isInUse = document.activeElement === frame;
    if (isInUse && Number.isFinite(anchorTop)) reveal(frame, anchorTop);
    if (!isNewPage) return;
    colours.delete(frame);
    sendScheme(frame);
    // A link at the end of a long page leads to the start of the next one.
    if (isInUse && !hasAnchor && frame.getBoundingClientRect().top < 0) frame.scrollIntoView();
  });
  portals().forEach(sendScheme);
  setInterval(() => portals().forEach(sendScheme), POLL_MS);
})();
