/** The blocks that a page is a stack of. */
import type { Html } from "../table.ts";
import { type Tone, TONE_ICONS } from "./badges.tsx";
import { labelCells } from "./cell_labels.ts";
import { Icon, type IconName } from "./icon.tsx";

interface HeadProps {
  title: Html;
  badge?: Html;
  lead?: Html;
  back?: readonly [href: string, text: string] | undefined;
  /** The page's actions. */
  children?: Html;
}

export const Head = ({ title, badge, lead, back, children }: HeadProps): Html => (
  <>
    {back && (
      <a class="back" href={back[0]}>
        <Icon name="chevronLeft" />
        <span class="break">{back[1]}</span>
      </a>
    )}
    <div class="page-head">
      <div>
        <div class="row">
          <h1>{title}</h1>
          {badge}
        </div>
        {lead ? <p class="muted">{lead}</p> : null}
      </div>
      {children ? <div class="row wrap">{children}</div> : null}
    </div>
  </>
);

interface CardProps {
  title?: Html;
  /** Stands at the right of the title. */
  hint?: Html;
  id?: string;
  /** The content reaches the edges, as a table does. */
  flush?: boolean;
  footer?: Html;
  children?: Html;
}

export const Card = ({ title, hint, id, flush, footer, children }: CardProps): Html => (
  <section class="card" id={id}>
    {title && (
      <div class="card-head">
        <h2>{title}</h2>
        {hint ? <div class="row wrap push muted">{hint}</div> : null}
      </div>
    )}
    {flush ? children : <div class="card-body stack">{children}</div>}
    {footer ? <div class="card-foot wrap">{footer}</div> : null}
  </section>
);

export const Empty = (p: { title: string; icon?: IconName; children?: Html; action?: Html }): Html => (
  <div class="empty">
    {p.icon && (
      <span class="tile">
        <Icon name={p.icon} />
      </span>
    )}
    <b class="break">{p.title}</b>
    {p.children ? <p>{p.children}</p> : null}
    {p.action ? <div class="row wrap">{p.action}</div> : null}
  </div>
);

export const Note = ({ tone, title, children }: { tone: Tone; title: Html; children?: Html }): Html => (
  <div class={`note ${tone}`} role={tone === "bad" ? "alert" : "status"}>
    <Icon name={TONE_ICONS[tone]} />
    <div class="grow">
      <b>{title}</b> {children}
    </div>
  </div>
);

/** Labelled values in a row. One that is null, undefined or false is left out. */
export const Facts = ({ of }: { of: Readonly<Record<string, Html>> }): Html => (
  <dl class="facts">
    {Object.entries(of).filter(([, value]) => (value ?? false) !== false).map(([name, value]) => (
      <div>
        <dt>{name}</dt>
        <dd>{value}</dd>
      </div>
    ))}
  </dl>
);

interface TableProps {
  label: string;
  head: Html;
  /** On a phone a `list` shows the cells with `data-at`, `compact` stays a table, and the default labels every cell. */
  layout?: "list" | "list roomy" | "compact" | "schema";
  children?: Html;
}

/** A table that scrolls sideways if it must. `head` and the rows must not have async components. */
export function Table(
  { label, head, layout, children }: TableProps,
): Html {
  const headings = String(<tr>{head}</tr>), rows = String(<tbody>{children}</tbody>);
  const __html = `<thead>${headings}</thead>${layout ? rows : labelCells(headings, rows)}`;
  return (
    <div class="scroll" tabindex={0} role="region" aria-label={label}>
      {/* deno-lint-ignore react-no-danger -- markup that JSX has just escaped */}
      <table class={layout ?? "stacked"} dangerouslySetInnerHTML={{ __html }} />
    </div>
  );
}

/** @param p.optional the column is left out on a narrow screen. Its cells need that class too. */
export const Th = (p: { num?: boolean; optional?: boolean; children?: Html }): Html => (
  <th scope="col" class={`${p.num ? "num" : ""}${p.optional ? " optional" : ""}`}>
    {p.children ?? <span class="sr">Actions</span>}
  </th>
);

/** A card that is one link. Several stand in a `div.shortcuts`. */
export const Shortcut = (p: { href: string; icon: IconName; title: string; children?: Html }): Html => (
  <a class="card" href={p.href}>
    <Icon name={p.icon} class="muted" />
    <span class="grow">
      <b>{p.title}</b>
      <small class="clip">{p.children}</small>
    </span>
    <Icon name="chevronRight" class="muted" />
  </a>
);

/** An entry of `dl.figures`. */
export const Figure = (
  { id, name, value, children }: { id?: string; name: string; value: string; children?: Html },
): Html => (
  <div>
    <dt>{name}</dt>
    <dd>
      <strong id={id}>{value}</strong>
      <small>{children}</small>
    </dd>
  </div>
);
