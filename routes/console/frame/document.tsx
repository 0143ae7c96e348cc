/** The HTML document around every page, and the parts of the pages outside a session. */
import type { Look } from "../look.ts";
import type { DoorView, Html } from "../table.ts";
import { themePath } from "../theme.ts";

export const STYLE_PATH = "/console/assets/console.css";
export const SCRIPT_PATH = "/console/assets/console.js";
export const ICON_PATH = "/console/assets/icon.svg";

/** @param look null: the operators' console */
export function Document({ title, look, children }: { title: string; look: Look | null; children?: Html }) {
  return (
    <html lang="en" data-scheme={look?.scheme}>
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content={look?.scheme ?? "light dark"} />
        <title>{title} · {look?.name ?? "Pylota webhooks"}</title>
        <link rel="icon" href={look === null ? ICON_PATH : look.logo ?? "data:,"} />
        <link rel="stylesheet" href={STYLE_PATH} />
        {look?.color ? <link rel="stylesheet" href={themePath(look.color)} /> : null}
        <script src={SCRIPT_PATH} defer></script>
      </head>
      {children}
    </html>
  );
}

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

export const OwnBrand = ({ look: { name, logo } }: { look: Look }): Html => (
  <div class="brand own">
    <img src={logo ?? undefined} alt="" hidden={logo === null} />
    <span class="clip">{name}</span>
  </div>
);

/** The return link. It leaves a frame, too. */
export const BackLink = ({ look, button }: { look: Look; button?: boolean }): Html =>
  look.back_url && (
    <a class={button ? "button primary" : "link row"} href={look.back_url} target="_top">
      <span class="clip">Back to {look.name}</span>
    </a>
  );

export function Support({ look }: { look: Look | null }): Html {
  if (!look?.support) return null;
  const href = URL.canParse(look.support) ? look.support : `mailto:${look.support}`;
  return <a class="link" href={href} title={look.support} target="_blank" rel="noopener">Contact support</a>;
}

/** A page outside a session: one card, below the brand unless the page is embedded. */
export const doorText = async ({ title, body, look }: DoorView, isEmbedded = false): Promise<string> =>
  `<!doctype html>${await (
    <Document title={title} look={look ?? null}>
      <body class="door">
        <main id="main" class="stack">
          {isEmbedded ? null : look ? <OwnBrand look={look} /> : <Brand href="/console" />}
          <div class="card card-body stack">
            <h1>{title}</h1>
            {body}
          </div>
        </main>
      </body>
    </Document>
  )}`;
