// Runs in the application's page. Each <iframe data-portal>, also one that is added later, is sized to its content and
// takes the page's light or dark mode. With `data-url-param="page"`, the portal's page is kept in that query parameter.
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
    frame.contentWindow.postMessage({
      type: "portal.scheme",
      scheme,
      keepsHistory: Boolean(frame.dataset.urlParam),
    }, "*");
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

  /** The parameter is left out for this page, unless the link names another first page with `next`. */
  const FIRST_PAGE = "/endpoints";
  const hasNext = (frame) => /[?&]next=/.test(frame.src);
  /**
   * For each frame with `data-url-param`: its session's URL (`base`), its `page`, and why its next page comes (`cause`):
   * "visitor" for a click in the frame, "url" for a change of this page's URL.
   */
  const states = new WeakMap();
  const pageInUrl = (frame) => new URLSearchParams(location.search).get(frame.dataset.urlParam) || FIRST_PAGE;

  /** The other parameters keep their spelling. */
  function urlWith(frame, page) {
    const url = new URL(location.href), name = frame.dataset.urlParam;
    const pairs = url.search.slice(1).split("&").filter((pair) =>
      pair && !new URLSearchParams(pair).has(name)
    );
    if (page !== FIRST_PAGE || hasNext(frame)) {
      pairs.push(`${new URLSearchParams({ [name]: page })}`.replaceAll("%2F", "/"));
    }
    url.search = pairs.join("&");
    return url;
  }

  /** Opens the URL's page in the frame. The service checks that the value names a page of the portal. */
  function followUrl(frame) {
    const state = states.get(frame), page = pageInUrl(frame);
    if (!state || state.page === page) return;
    Object.assign(state, { page, cause: "url" });
    frame.contentWindow.location.replace(`${state.base}/open?${new URLSearchParams({ page })}`);
  }

  function followFrame(frame, origin, { page, mount, isRestored }) {
    const state = states.get(frame), base = origin + mount;
    // On Back, the browser may restore another page than the URL names, even one of an earlier session.
    if (state?.cause === "url" && isRestored) state.page = base === state.base ? page : null;
    else if (typeof page !== "string" || !mount.startsWith("/")) return;
    else if (state?.base !== base) {
      states.set(frame, { base, page });
      const isNamed = new URLSearchParams(location.search).has(frame.dataset.urlParam);
      if (hasNext(frame) && !isNamed) history.replaceState(history.state, "", urlWith(frame, page));
    } else {
      if (page !== pageInUrl(frame)) {
        const url = urlWith(frame, page);
        history[state.cause === "visitor" ? "pushState" : "replaceState"](history.state, "", url);
      }
      Object.assign(state, { page: pageInUrl(frame), cause: null });
    }
    followUrl(frame);
  }

  addEventListener("popstate", () => {
    for (const frame of portals().filter((one) => states.has(one))) {
      states.get(frame).cause = "url";
      followUrl(frame);
    }
  });
  addEventListener("message", ({ source, origin, data }) => {
    const frame = portals().find(({ contentWindow }) => contentWindow === source);
    if (frame?.dataset.urlParam && data?.type === "portal.page") followFrame(frame, origin, data);
    if (states.has(frame) && data?.type === "portal.navigate") states.get(frame).cause = "visitor";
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
  // A router changes the URL without an event.
  setInterval(() => portals().forEach(followUrl), POLL_MS);
})();
