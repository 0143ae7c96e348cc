/** Forms, their fields, and dialogs. */
import { CSRF_FIELD } from "../csrf.ts";
import { toInputTime, zoneName } from "../format.ts";
import type { ConsoleContext, Html } from "../table.ts";
import { ZONE_FIELD } from "../time/input.ts";
import { Note } from "./cards.tsx";
import { Icon } from "./icon.tsx";

interface FormProps {
  c: ConsoleContext;
  action: string;
  /** The form adds no box, as for one button in a row. */
  inline?: boolean;
  /** The id of the element that the response updates, where there is a script. The rest of the page stays. */
  into?: string | undefined;
  label?: string;
  /** Hidden fields. */
  values?: Readonly<Record<string, string>> | undefined;
  children?: Html;
}

/** A form that changes something. It carries the session's token, and an id with which it runs once however often it is sent. */
export const Form = ({ c, ...p }: FormProps): Html => (
  <PostForm {...p} csrf={c.csrf} once={c.services.ids.ulid()} />
);

export const PostForm = (p: Omit<FormProps, "c"> & { csrf: string; once: string }): Html => (
  <form
    method="post"
    action={p.action}
    class={p.inline ? "inline" : "stack"}
    aria-label={p.label}
    data-into={p.into}
  >
    <Hidden values={{ [CSRF_FIELD]: p.csrf, once: p.once, ...p.values }} />
    {p.children}
  </form>
);

export const Hidden = ({ values }: { values: Readonly<Record<string, string>> }): Html => (
  <>{Object.entries(values).map(([name, value]) => <input type="hidden" name={name} value={value} />)}</>
);

interface DialogProps extends Omit<FormProps, "inline" | "label"> {
  title: string;
  lead?: Html;
  /** Where closing leads when the dialog is a page of its own. */
  back: string;
  /** The label of the button that closes it. */
  dismiss?: string;
  buttons?: Html;
}

/** The whole body of a page with one form. A link with `data-dialog` opens it over the current page. */
export const Dialog = (
  { title, lead, back, dismiss = "Cancel", buttons, children, ...form }: DialogProps,
): Html => (
  <div class="card dialog" id="dialog">
    <Form {...form} inline>
      <div class="card-body stack">
        <div class="row">
          <div class="grow">
            <h1 id="dialog-title">{title}</h1>
            {lead ? <p class="muted clip">{lead}</p> : null}
          </div>
          <a class="button square ghost" href={back} aria-label="Close" data-close>
            <Icon name="x" />
          </a>
        </div>
        {children}
      </div>
      <div class="card-foot">
        <a class="button" href={back} data-close>{dismiss}</a>
        {buttons}
      </div>
    </Form>
  </div>
);

interface FieldProps {
  id: string;
  label: string;
  optional?: boolean;
  hint?: Html;
  error?: string | undefined;
  children?: Html;
}

/** A labelled control, which takes its attributes from `described`. */
export const Field = ({ id, label, optional, hint, error, children }: FieldProps): Html => (
  <div class="field">
    <div class="label">
      <label for={id}>{label}</label> {optional ? <span class="muted">Optional</span> : null}
    </div>
    {children}
    {error ? <div class="error" id={`${id}-error`}>{error}</div> : null}
    {hint ? <small id={`${id}-hint`}>{hint}</small> : null}
  </div>
);

/** The class of a control in a `Field`, and what ties the hint and the error to it for screen readers. */
export const described = (
  id: string,
  error: string | undefined,
  hint = true,
): Record<string, string | undefined> => ({
  class: "input",
  "aria-describedby": [hint && `${id}-hint`, error && `${id}-error`].filter(Boolean).join(" ") || undefined,
  "aria-invalid": error ? "true" : undefined,
});

interface CheckProps {
  name: string;
  value?: string;
  checked: boolean;
  type?: "checkbox" | "radio";
  hint?: Html;
  children?: Html;
}

export const Check = ({ type = "checkbox", hint, children, ...input }: CheckProps): Html => (
  <label class="check">
    <input type={type} {...input} />
    <span class="grow">{children}{hint ? <small>{hint}</small> : null}</span>
  </label>
);

/** Names the zone of a form's `datetime-local` fields. */
export const ZoneField = (): Html => <input type="hidden" name={ZONE_FIELD} value={zoneName()} />;

/** A field for a time in the viewer's zone, which is added to the label. Its form needs a `ZoneField`. */
export function TimeField(
  { id, label, value, error }: { id: string; label: string; value: string; error: string | undefined },
): Html {
  return (
    <Field id={id} label={`${label} (${zoneName()})`} error={error}>
      <input
        id={id}
        name={id}
        type="datetime-local"
        value={toInputTime(value)}
        {...described(id, error, false)}
      />
    </Field>
  );
}

/** What was refused, above a form, with a link to each field. */
export const Refused = (p: { title: string; errors: { id: string; message: string }[] }): Html => (
  <Note tone="bad" title={p.title}>
    {p.errors.map(({ id, message }) => (
      <p class="check">
        <a class="break" href={`#${id}`}>{message}</a>
      </p>
    ))}
  </Note>
);
