/** What the declaration of an endpoint setting holds, and the helpers that declarations share. */
import type * as z from "zod";
import type { FieldError } from "../../../../lib/errors.ts";
import type { Budget } from "../../../../lib/runtime/budget.ts";
import type { Check, Write } from "../../../../lib/store/kv.ts";
import type { Section, Traits } from "../../../../lib/store/rows/endpoint_flags.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../../lib/store/rows/tenants.ts";
import type { HeaderChanges } from "../credentials/header_changes.ts";
import type { By, EndpointDeps } from "../endpoints.ts";

/** One create or update. */
export interface Edit {
  d: EndpointDeps;
  scope: Scope;
  by: By;
  budget: Budget;
  /** The endpoint before the edit, with its whole URL. Undefined for a new one. */
  old?: EndpointRow;
  /** The part of the request that settings read besides their own value. */
  input: {
    url?: string;
    urlPath?: string;
    events?: string[];
    source?: string | null;
    body?: string;
    isBodyDefault?: boolean;
    paused?: boolean;
    code?: string | null;
    auth?: unknown;
    tls?: unknown;
    headers?: HeaderChanges | null;
    replaces?: boolean;
    destination?: { kind: string } | null;
  };
}

/** One attempt to commit an edit. A setting adds the checks and writes that it needs beside the endpoint's row. */
export interface Commit extends Edit {
  checks: Check[];
  writes: Write[];
  /** Collects the gone endpoints that are to be deleted after the commit (`limit.ts`). */
  surplus?: Set<EndpointRow["id"]>;
}

/** Why a text is no value of its setting. */
type Unreadable = { problem: string };

export const isUnreadable = (value: unknown): value is Unreadable => Object.hasOwn(Object(value), "problem");

/** How the command line and the form offer a setting that is one line of text or one choice. */
export interface PlainInput {
  section: Section;
  /** The hint in the form. */
  help: string;
  /** The form's choices, as text → words. The empty text is the default, or null. */
  choices?: Record<string, string>;
  /** The attributes of its input in the form. */
  input?: Record<string, string | number>;
  /** The value of a text, or an `Unreadable`. Undefined leaves the refusal to the schema. Default: the text itself. */
  parse?(text: string): unknown;
  /** The text of a value that is not null. Default: `String`. */
  format?(value: never): string;
  /**
   * Its name is the setting's, with dashes. Without `value` it is a switch, which gives the text `sets`. An error
   * about an unreadable text ends with `example`.
   */
  option?: {
    name?: string;
    value?: string;
    sets?: string;
    about: string;
    choices?: string[];
    example?: string;
  };
  /** The label of its line in `endpoints show`, which is left out while a boolean has its default. */
  line?: string | null;
}

export interface Setting<Create = z.ZodType, Update = z.ZodType, Value = unknown, Checked = unknown> {
  label: string;
  traits: Traits;
  /** What may be given for a new endpoint, and in an update. Absent: the setting cannot be given there. */
  create?: Create;
  update?: Update;
  /** Faults of a given value. Those of all settings are reported together, before any `check`. */
  problems?(value: NonNullable<Value>, edit: Edit): FieldError[] | Promise<FieldError[]>;
  /** Turns a given value into what `apply` gets, once before the commit. @throws ApiError */
  check?(value: Value, edit: Edit): Checked | Promise<Checked>;
  /**
   * The row with the setting. It runs in every attempt to commit, with undefined if nothing was given. Absent: the
   * setting is part of a new row from the start. @throws ApiError
   */
  apply?(
    row: EndpointRow,
    value: NoInfer<Checked> | undefined,
    commit: Commit,
  ): EndpointRow | Promise<EndpointRow>;
  /** The schema of its field in responses. Absent: responses have no such field. */
  shown?: z.ZodType;
  /** Its value without secrets. @param seesWholeUrls false masks the URLs that are credentials */
  show?(row: EndpointRow, seesWholeUrls: boolean): unknown;
  /** Whether two shown values mean the same. Default: their JSON is equal. */
  isSame?(a: never, b: never): boolean;
  /** The value of a new endpoint, unless its tenant has another default. */
  default?: string | boolean;
  /** The setting holds a secret, which is sealed in this column. */
  secret?: keyof EndpointRow;
  /** Absent: the setting has options and form fields of its own. */
  plain?: PlainInput;
}

type Given<Schema> = Exclude<z.output<Schema>, undefined>;

/** Types a declaration's functions by its schemas. `given` stands for both `create` and `update`. */
export const setting = <
  Both extends z.ZodType = never,
  Create extends z.ZodType = Both,
  Update extends z.ZodType = Both,
  Checked = Given<Create | Update>,
>(
  { given, ...declared }: Setting<Create, Update, Given<Create | Update>, Checked> & { given?: Both },
): Setting<Create, Update> => ({ create: given as never, update: given as never, ...declared });

/** The row with this column as its last property, or without the column if the value is undefined. */
export function withColumn<Name extends keyof EndpointRow>(
  row: EndpointRow,
  name: Name,
  value: EndpointRow[Name] | undefined,
): EndpointRow {
  const { [name]: _, ...rest } = row;
  return (value === undefined ? rest : { ...rest, [name]: value }) as EndpointRow;
}

/** `apply` and `show` of a setting that is stored as it is given, and shown as null while it is not set. */
export const nullableColumn = (name: keyof EndpointRow): Pick<Setting, "apply" | "show"> => ({
  apply: (row, value) =>
    value === undefined || value === null && row[name] === undefined ? row : { ...row, [name]: value },
  show: (row) => row[name] ?? null,
});
