/** Where the platform or a partner says how its customers' portal looks, with a preview. */
import { notFound } from "../../../lib/errors.ts";
import { HelpLink } from "../help/links.tsx";
import { brandingOf } from "../../../actors/accounts/portal/branding.ts";
import { MAX_LOGO_CHARS } from "../../api/branding.ts";
import { OwnBrand } from "../frame/document.tsx";
import { type Look, PLAIN } from "../look.ts";
import { ownsPortal } from "../frame/nav.ts";
import { placeOf } from "../reach.ts";
import { type ConsoleContext, page, redirect, type View } from "../table.ts";
import { themePath } from "../theme.ts";
import { Card, described, Field, Head, Note, PostForm, Refused } from "../ui/kit.ts";
import { newOnce } from "./endpoint/acts.tsx";
import { refusedBy } from "./endpoint/form/refused.ts";

interface Control {
  label: string;
  hint: string;
  type?: string;
  placeholder: string;
  /** Lines of a text area. */
  rows?: number;
}

type Field = Exclude<keyof Look, "scheme">;

const CONTROLS: Record<Field, Control> = {
  name: {
    label: "Name",
    hint: "Your application's name. Code samples derive the name of the secret's variable from it.",
    placeholder: "Northwind",
  },
  logo: {
    label: "Logo",
    hint: `PNG, WebP or SVG as a data URL, at most ${MAX_LOGO_CHARS / 1_000} kB. Choose a file, or paste it.`,
    placeholder: "data:image/svg+xml;base64,…",
    rows: 2,
  },
  color: {
    label: "Colour",
    hint: "For buttons and links. It is darkened or lightened where text needs more contrast.",
    placeholder: "#0f766e",
  },
  back_url: {
    label: "Return URL",
    hint: "The target of the “Back to …” link.",
    type: "url",
    placeholder: "https://app.example.com/settings",
  },
  support: {
    label: "Support",
    hint: "An email address or an https URL where customers get help.",
    placeholder: "help@example.com",
  },
  embed_origins: {
    label: "Allowed iframe origins",
    hint: "One origin per line. No other site can embed the portal.",
    placeholder: "https://app.example.com",
    rows: 2,
  },
};

const linesOf = (text: string): string[] => text.split(/\s+/).filter((line) => line !== "");

export async function brandingPage(c: ConsoleContext): Promise<View> {
  const { kv } = c.services, place = await placeOf({ kv, key: c.visitor.key }, c.params.scope!);
  if (!ownsPortal(place, c.visitor)) throw notFound("route");
  const here = `/console/${place.path}/branding`;
  const given = Object.fromEntries(
    Object.keys(CONTROLS).map((name) => [name, (c.form.get(name) ?? "").trim()]),
  );
  let refused: ReturnType<typeof refusedBy> | null = null;
  if (c.form.size > 0) {
    const body = Object.fromEntries(Object.entries(given).map(([name, text]) => [name, text || null]));
    try {
      await c.api.call("PUT /v1/branding", {
        body: { ...body, name: given.name, embed_origins: linesOf(given.embed_origins!) },
      });
      return redirect(`${here}?done=saved`);
    } catch (thrown) {
      refused = refusedBy(thrown);
    }
  }
  const found = await brandingOf(kv, place.partner?.id ?? null), look = found?.row ?? PLAIN;
  const textOf = (name: Field): string => {
    if (refused !== null) return given[name]!;
    return found === null ? "" : name === "embed_origins" ? look.embed_origins.join("\n") : look[name] ?? "";
  };
  return page(
    "Portal branding",
    <>
      <Head
        title="Portal branding"
        lead="How the portal looks to your customers. It does not change this console."
      >
        <HelpLink topic="branding" visitor={c.visitor} />
      </Head>
      <div class="stack">
        {c.query.get("done") === "saved"
          ? <Note tone="ok" title="Saved. Customers see it on their next page load." />
          : null}
        {refused === null ? null : (
          <Refused
            title={refused.title}
            errors={[...refused.errors].map(([id, message]) => ({
              id,
              message: `${CONTROLS[id as Field]?.label ?? id}: ${message}`,
            }))}
          />
        )}
        {found?.whose === "platform" && place.partner !== null
          ? (
            <Note
              tone="idle"
              title="This is the platform's branding. Saving overrides it for your tenants."
            />
          )
          : null}
        <div class="two">
          <div class="card">
            <div class="body">
              <PostForm action={here} csrf={c.csrf} once={newOnce(c)} label="Portal branding">
                {Object.entries(CONTROLS).map(([name, { label, hint, type = "text", placeholder, rows }]) => {
                  const error = refused?.errors.get(name), value = textOf(name as Field);
                  const common = { id: name, name, placeholder, ...described(name, error) };
                  return (
                    <Field id={name} label={label} hint={hint} error={error}>
                      {rows === undefined
                        ? <input {...common} type={type} value={value} required={name === "name"} />
                        : <textarea {...common} rows={rows}>{value}</textarea>}
                      {name === "logo"
                        ? (
                          <input
                            type="file"
                            accept="image/png,image/webp,image/svg+xml"
                            aria-label="Logo from a file"
                            data-file-for="logo"
                            hidden
                          />
                        )
                        : null}
                    </Field>
                  );
                })}
                <div>
                  <button type="submit" class="primary" data-busy="Saving …">Save</button>
                </div>
              </PostForm>
            </div>
          </div>
          <Preview look={look} />
        </div>
      </div>
    </>,
    { place, nav: "portal", ...(refused === null ? {} : { status: 400 }) },
  );
}

/** The parts that the colour is of, in light and in dark. The script keeps them like the form. */
function Preview({ look }: { look: Look }) {
  return (
    <Card title="Preview">
      <link
        id="preview-theme"
        rel="stylesheet"
        {...(look.color === null ? {} : { href: themePath(look.color) })}
      />
      <div class="previews">
        {["light", "dark"].map((scheme) => (
          <div class={`preview themed ${scheme}`}>
            <OwnBrand look={look} />
            <div class="nav">
              <ul>
                <li>
                  <a href="#name" aria-current="true">Get started</a>
                </li>
              </ul>
            </div>
            <p>
              <a href="#color">A link</a> in a text
            </p>
            <a class="button primary" href="#color">Send it</a>
          </div>
        ))}
      </div>
    </Card>
  );
}
