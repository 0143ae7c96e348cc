/** The HTML document around every page, and the parts of the pages outside a session. */
import type { Look } from "../look.ts";
import type { Html } from "../table.ts";
import { themePath } from "../theme.ts";

export const STYLE_PATH = "/console/assets/console.css";
export const SCRIPT_PATH = "/console/assets/console.js";
export const ICON_PATH = "/console/assets/icon.svg";

/** @param look null: the operators' console */
export function Document({ title, look, children }: { title: string; look: Look | null; children?: Html }) {
  const color = look?.color ?? null;
  return (
    <html
      lang="en"
      {...(color === null ? {} : { class: "themed" })}
      data-scheme={look?.scheme}
      data-embed-origins={look?.embed_origins.join(" ") || undefined}
    >
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content={look?.scheme ?? "light dark"} />
        <title>{title} · {look?.name ?? "Pylota webhooks"}</title>
        {look === null
          ? <link rel="icon" href={ICON_PATH} type="image/svg+xml" />
          : <link rel="icon" href={look.logo ?? "data:,"} />}
        <link rel="stylesheet" href={STYLE_PATH} />
        {color === null ? null : <link rel="stylesheet" href={themePath(color)} />}
        <script src={SCRIPT_PATH} defer></script>
      </head>
      {children}
    </html>
  );
}

/** A page outside the frame, as text. */
export const pageText = async (title: string, body: Html, look: Look | null = null): Promise<string> =>
  `<!doctype html>${await <Document title={title} look={look}>{body}</Document>}`;

export function Brand({ href }: { href: string }) {
  return (
    <a class="brand" href={href}>
      <svg width="22" height="22" viewBox="0 0 22 22" aria-hidden="true">
        <rect width="22" height="22" rx="6" />
        <path d="M6 15.5V6.5h5.2a3.1 3.1 0 0 1 0 6.2H9.4" fill="none" stroke="#fff" stroke-width="2" />
        <circle cx="15" cy="15" r="1.9" fill="#9fe3c0" />
      </svg>
      Pylota webhooks
    </a>
  );
}

/** The application's own, in its portal. */
export function OwnBrand({ look: { name, logo }, href }: { look: Look; href: string }) {
  return (
    <a class="brand own" href={href}>
      {logo === null
        ? <span class="initial" aria-hidden="true">{[...name][0]}</span>
        : <img src={logo} alt="" />}
      <span>{name}</span>
    </a>
  );
}

/** The way back to the application. It leaves a frame, too. */
export const BackLink = ({ look: { name, back_url }, button = false }: { look: Look; button?: boolean }) =>
  back_url === null
    ? null
    : <a class={button ? "button primary" : "back"} href={back_url} target="_top">Back to {name}</a>;

/** Whom to ask. */
export function Support({ look }: { look: Look | null }) {
  const support = look?.support ?? null;
  if (support === null) return null;
  const mail = support.includes("@") && !support.startsWith("https:"), [user, host] = support.split("@");
  return (
    <p class="support">
      Stuck? {mail
        ? (
          <a href={`mailto:${support}`}>
            {user}@<wbr />
            {host}
          </a>
        )
        : <a href={support} target="_blank" rel="noopener">Ask {look!.name}</a>}
    </p>
  );
}

/** The body of a page that signs somebody in: one card below the brand. */
export function Door({ brand, children }: { brand: Html; children?: Html }): Html {
  return (
    <body class="door">
      <main id="main" class="stack">
        {brand}
        <div class="card">
          <div class="card-body stack">{children}</div>
        </div>
      </main>
    </body>
  );
}
