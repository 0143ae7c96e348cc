/** Code, secrets and other text to copy. */
import type { Html } from "../table.ts";
import { Icon } from "./icon.tsx";
import { JsonText } from "./json_text.tsx";

/** Copies the text of the element with the id `of`. Without children it is an icon, named by `label`. */
export const Copy = (
  { of, label = "Copy", children }: { of: string; label?: string; children?: Html },
): Html => (
  <button
    type="button"
    class={`button ghost small with-script${children ? "" : " square"}`}
    data-copy={of}
    aria-live="polite"
  >
    <Icon name="copy" />
    {children ?? <span class="sr">{label}</span>}
  </button>
);

interface CodeProps {
  id: string;
  label: string;
  text: Html;
  /** Colours `text`, a string, as JSON. */
  json?: boolean;
  wrap?: boolean;
  /** Follows the label. */
  note?: Html;
  /** Replaces the copy button. */
  action?: Html;
  /** Follows the code, such as a `Fold` with headers. */
  children?: Html;
}

export const Code = ({ id, label, text, json, wrap, note, action, children }: CodeProps): Html => (
  <div class="code">
    <div class="code-head">
      <b>{label}</b>
      <div class="row grow">{note}</div>
      {action ?? <Copy of={id} />}
    </div>
    <pre
      tabindex={0}
      role="group"
      aria-label={label}
      class={wrap ? "break" : ""}
    ><code id={id}>{json ? <JsonText text={text} /> : text}</code></pre>
    {children}
  </div>
);

export const CopyId = ({ id }: { id: string }): Html => (
  <>
    <span id={`id-${id}`} hidden>{id}</span>
    <Copy of={`id-${id}`}>Copy ID</Copy>
  </>
);

export const Secret = ({ id, text }: { id: string; text: string }): Html => (
  <div class="code secret row">
    <span class="grow">
      <code id={id}>{text}</code>
    </span>
    <Copy of={id}>Copy</Copy>
  </div>
);

/** The text of a catalogue. What stands between backticks is shown as code. */
export function Prose({ text }: { text: string }): Html {
  return <>{text.split("`").map((part, i) => i % 2 === 0 ? part : <code>{part}</code>)}</>;
}
