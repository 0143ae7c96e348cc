/** The parts that pages are made of. A status always has a shape and a word, not only a colour. */
import { moment, relative, stamp, toInputTime, zoneLabel, zoneName } from "./format.ts";
import { labelCells } from "./parts/cell_labels.ts";
import { ZONE_FIELD } from "./time/input.ts";
import type { Html } from "./table.ts";
import { CSRF_FIELD } from "./csrf.ts";

export type Tone = "ok" | "warn" | "bad" | "idle";

/** A shape of its own for each tone. */
export function Mark({ tone, size = 10 }: { tone: Tone; size?: number }) {
  return (
    <svg width={size} height={size} viewBox="0 0 10 10" aria-hidden="true">
      {tone === "ok"
        ? <circle cx="5" cy="5" r="4" />
        : tone === "warn"
        ? <path d="M5 .6 9.7 9.2H.3z" />
        : tone === "bad"
        ? <path d="M5 .3 9.7 5 5 9.7.3 5z" />
        : <path d="M1 1h8v8H1z" />}
    </svg>
  );
}

export function Pill({ tone, children }: { tone: Tone; children?: Html }) {
  return (
    <span class={`pill ${tone}`}>
      <Mark tone={tone} />
      {children}
    </span>
  );
}

/** A time in the viewer's zone, with how far away it is. */
export function Time({ at, now, full = false }: { at: number; now: number; full?: boolean }) {
  const text = `${stamp(at)} ${zoneLabel(at)}`;
  return full
    ? (
      <time datetime={new Date(at).toISOString()}>
        {text} <span class="muted">({relative(at, now)})</span>
      </time>
    )
    : <time datetime={new Date(at).toISOString()} title={text}>{relative(at, now)}</time>;
}

/** When something happened, in the viewer's zone: `05:58`, or `15 Dec 05:58`. */
export const Moment = ({ at, now }: { at: number; now: number }) => (
  <time datetime={new Date(at).toISOString()} title={`${stamp(at)} ${zoneLabel(at)}`}>{moment(at, now)}</time>
);

export function Card(
  { title, hint, id, flush = false, footer, children }: {
    title: string;
    hint?: Html;
    id?: string;
    flush?: boolean;
    footer?: Html;
    children?: Html;
  },
) {
  return (
    <section class="card" {...(id === undefined ? {} : { id })}>
      <header>
        <h2>{title}</h2>
        {hint === undefined ? null : <div>{hint}</div>}
      </header>
      <div class={flush ? "body flush" : "body"}>{children}</div>
      {footer ? <footer>{footer}</footer> : null}
    </section>
  );
}

export function Head(
  { title, lead, crumbs = [], children }: {
    title: Html;
    lead?: Html;
    crumbs?: [href: string, text: string][];
    children?: Html;
  },
) {
  return (
    <>
      {crumbs.length === 0 ? null : (
        <nav class="crumbs" aria-label="Breadcrumb">
          <ol>
            {crumbs.map(([href, text]) => (
              <li>
                <a href={href}>{text}</a>
              </li>
            ))}
          </ol>
        </nav>
      )}
      <div class="head">
        <div>
          <h1>{title}</h1>
          {lead ? <p>{lead}</p> : null}
        </div>
        {children ? <div class="actions">{children}</div> : null}
      </div>
    </>
  );
}

export function Empty({ title, children, action }: { title: string; children?: Html; action?: Html }) {
  return (
    <div class="empty">
      <b>{title}</b>
      <p>{children}</p>
      {action ? <div class="actions">{action}</div> : null}
    </div>
  );
}

export function Note({ tone, title, children }: { tone: Tone; title: string; children?: Html }) {
  return (
    <div class={`note ${tone}`} role={tone === "bad" ? "alert" : "status"}>
      <b>{title}</b>
      {children}
    </div>
  );
}

/**
 * A table. On a phone its rows become blocks, unless it is `compact`: a few short columns that fit. Elsewhere it scrolls
 * sideways if it must, reachable by keyboard. `head` and the rows must not have async components.
 */
export function Table(
  { label, head, compact = false, children }: {
    label: string;
    head: Html;
    compact?: boolean;
    children?: Html;
  },
) {
  const headings = String(<tr>{head}</tr>), rows = String(<tbody>{children}</tbody>);
  const __html = `<thead>${headings}</thead>${compact ? rows : labelCells(headings, rows)}`;
  return (
    <div class="scroll" tabindex={0} role="region" aria-label={label}>
      {/* deno-lint-ignore react-no-danger -- markup that JSX has just escaped */}
      <table class={compact ? undefined : "stacked"} dangerouslySetInnerHTML={{ __html }} />
    </div>
  );
}

export const Th = ({ num = false, children }: { num?: boolean; children?: Html }) => (
  <th scope="col" class={num ? "num" : ""}>{children}</th>
);

/** Text to copy. The script shows the button. */
export function Code({ id, text, label, wrap = false }: {
  id: string;
  text: string;
  label: string;
  wrap?: boolean;
}) {
  return (
    <div class="code">
      <pre
        tabindex={0}
        role="region"
        aria-label={label}
        class={wrap ? "break" : ""}
      ><code id={id}>{text}</code></pre>
      <button type="button" class="small-button" data-copy={id} hidden>Copy</button>
    </div>
  );
}

/** An id beside the name of what it stands for. Only those who need it copy it. */
export const CopyId = ({ id }: { id: string }) => (
  <>
    <span id={`id-${id}`} hidden>{id}</span>
    <button type="button" class="quiet small-button" data-copy={`id-${id}`} hidden>Copy id</button>
  </>
);

/** A secret, with a button that copies it. */
export function Secret({ id, text }: { id: string; text: string }) {
  return (
    <div class="secret">
      <code id={id}>{text}</code>
      <button type="button" class="small-button" data-copy={id} hidden>Copy</button>
    </div>
  );
}

/**
 * A form that changes something. It carries the session's token, and an id with which it runs once
 * however often it is sent.
 */
export function PostForm(
  { action, csrf, once, inline = false, into, children, label }: {
    action: string;
    csrf: string;
    once: string;
    inline?: boolean;
    /** Id of the element that the answer renews, where there is a script. The rest of the page stays. */
    into?: string;
    label?: string;
    children?: Html;
  },
) {
  return (
    <form
      method="post"
      action={action}
      class={inline ? "inline" : "form"}
      {...(label === undefined ? {} : { "aria-label": label })}
      {...(into === undefined ? {} : { "data-into": into })}
    >
      <input type="hidden" name={CSRF_FIELD} value={csrf} />
      <input type="hidden" name="once" value={once} />
      {children}
    </form>
  );
}

/** The text of a catalogue. What stands between backticks is shown as code. */
export function Prose({ text }: { text: string }) {
  return <>{text.split("`").map((part, i) => i % 2 === 0 ? part : <code>{part}</code>)}</>;
}

/** A labelled control. `error` is tied to it for screen readers. */
export function Field(
  { id, label, hint, error, children }: {
    id: string;
    label: string;
    hint?: Html;
    error?: string | undefined;
    children?: Html;
  },
) {
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {children}
      {hint ? <div class="hint" id={`${id}-hint`}>{hint}</div> : null}
      {error ? <div class="error" id={`${id}-error`}>{error}</div> : null}
    </div>
  );
}

/** `aria-` attributes of a control in a `Field`. */
export const described = (id: string, error: string | undefined, hint = true) => ({
  "aria-describedby":
    [hint ? `${id}-hint` : "", error ? `${id}-error` : ""].filter((x) => x !== "").join(" ") ||
    undefined,
  ...(error ? { "aria-invalid": "true" as const } : {}),
});

/** Names the zone of a form's `datetime-local` fields. */
export const ZoneField = () => <input type="hidden" name={ZONE_FIELD} value={zoneName()} />;

/** A field for a time in the viewer's zone, which is added to the label. Its form needs a `ZoneField`. */
export function TimeField(
  { id, label, value, error }: { id: string; label: string; value: string; error: string | undefined },
) {
  return (
    <Field id={id} label={`${label} (${zoneName()})`} error={error}>
      <input
        id={id}
        name={id}
        type="datetime-local"
        class="short"
        value={toInputTime(value)}
        {...described(id, error, false)}
      />
    </Field>
  );
}

/** What was refused, above a form, with a link to each field. */
export function Refused({ title, errors }: { title: string; errors: { id: string; message: string }[] }) {
  return (
    <div class="note bad" role="alert" tabindex={-1}>
      <b>{title}</b>
      {errors.length === 0 ? null : (
        <ul>
          {errors.map(({ id, message }) => (
            <li>
              <a href={`#${id}`}>{message}</a>
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}

/** Says that a part renews itself. The script shows the button that pauses it. */
export function LiveBar({ id, refresh }: { id: string; refresh: string }) {
  return (
    <div class="live-bar" data-live-for={id}>
      <span role="status" data-live-said>Does not refresh automatically</span>
      <button type="button" class="small-button" hidden>Pause updates</button>
      <a href={refresh}>Refresh</a>
    </div>
  );
}

/** Links to the next page and back to the first; null when everything is on this one. */
export function pager(url: URL, next: string | null): Html {
  const paged = url.searchParams.has("cursor");
  if (!paged && next === null) return null;
  const first = new URL(url), further = new URL(url);
  first.searchParams.delete("cursor");
  if (next !== null) further.searchParams.set("cursor", next);
  return (
    <nav class="actions" aria-label="Pages">
      {paged ? <a class="button small-button" href={first.pathname + first.search}>First page</a> : null}
      {next === null
        ? <span>End of the list</span>
        : <a class="button small-button" href={further.pathname + further.search}>Next page</a>}
    </nav>
  );
}
