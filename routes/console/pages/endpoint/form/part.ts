/** An endpoint's forms are lists of parts. A part draws the fields of one setting, and reads them for the API. */
import { type SettingName, SETTINGS } from "../../../../../actors/accounts/endpoints/settings/all.ts";
import { appliesTo } from "../../../../../actors/accounts/endpoints/settings/applicable.ts";
import { isSet } from "../../../../../actors/accounts/endpoints/settings/changes.ts";
import type { KindName } from "../../../../../lib/destinations/kinds.ts";
import { ApiError, type FieldError, invalidRequest } from "../../../../../lib/errors.ts";
import type { EndpointRow } from "../../../../../lib/store/rows/endpoints.ts";
import { fieldErrorsOf } from "../../../field_errors.ts";
import { plural } from "../../../format.ts";
import { type Labels, type Refusal, refusalOf } from "../../../forms/refusal.tsx";
import { offers } from "../../../offers.ts";
import type { Place } from "../../../reach.ts";
import type { ConsoleContext, Html } from "../../../table.ts";
import type { TypesOfPlace } from "../../types.ts";

export interface EndpointForm {
  c: ConsoleContext;
  place: Place;
  /** Null while the endpoint is being added. */
  row: EndpointRow | null;
  kind: KindName;
  isReadOnly: boolean;
  refusal: Refusal | null;
  /** Fills the URL field, to undo a change. */
  formerUrl?: string | null;
  /** The result of "Test filter". */
  tried?: Html;
  /** Read only for a form with the picker of event types. */
  types?: TypesOfPlace;
}

export type Body = Record<string, unknown>;

export interface Part {
  setting: SettingName;
  labels: Labels;
  /** It belongs to the application, so the portal neither shows nor changes it. */
  isInternal?: boolean;
  render(f: EndpointForm): Html;
  /** @throws ApiError 400 for text that cannot be read */
  read(f: EndpointForm): Body;
  /** Moves an error of the API to one of the part's fields, where its path does not name that field. */
  locate?(error: FieldError, f: EndpointForm): FieldError | false;
}

export const hasValue = ({ row }: EndpointForm, { setting }: Part): boolean =>
  row !== null && isSet(setting, row);

/**
 * A part that the operator withdrew while its form was open stays in that form, which its first field tells. The API then
 * refuses a change to it, and nothing typed is dropped.
 */
export const isOffered = ({ c }: EndpointForm, part: Part): boolean =>
  (offers(c, SETTINGS[part.setting].traits.feature) || c.form.has(Object.keys(part.labels)[0]!)) &&
  !(part.isInternal && c.visitor.portal);

/** A setting that the kind does not need stays while it has a value, so that it can be removed. */
export const partsFor = (f: EndpointForm, parts: readonly Part[] = []): Part[] =>
  parts.filter((part) =>
    isOffered(f, part) && !(f.row?.source && part.setting === "body") &&
    (appliesTo(part.setting, f.kind, f.row?.url) || part.setting !== "url" && hasValue(f, part))
  );

export const labelsOf = (parts: readonly Part[]): Labels =>
  Object.assign({}, ...parts.map(({ labels }) => labels));

/** Whether a fold with these parts is open. */
export const isInUse = (f: EndpointForm, parts: readonly Part[]): boolean =>
  parts.some((part) => hasValue(f, part)) ||
  Object.keys(labelsOf(parts)).some((id) => f.refusal?.errors.has(id) || f.row === null && f.c.form.get(id));

/** @throws ApiError 400 with the errors of all parts */
export function readParts(f: EndpointForm, parts: readonly Part[]): Body {
  const body: Body = {}, errors: FieldError[] = [];
  for (const part of parts) {
    try {
      Object.assign(body, part.read(f));
    } catch (thrown) {
      if (!(thrown instanceof ApiError) || thrown.details?.errors === undefined) throw thrown;
      errors.push(...fieldErrorsOf(thrown));
    }
  }
  if (errors.length > 0) throw invalidRequest(errors);
  return body;
}

/** The form with each error at its field. It stays on the page when the service is busy, too. @throws any other fault */
export function refused<F extends EndpointForm>(f: F, parts: readonly Part[], thrown: unknown): F {
  if (!(thrown instanceof ApiError)) throw thrown;
  if (thrown.code === "webhook_limit_reached" || thrown.status === 503) {
    const title = thrown.status === 503
      ? `${thrown.message} ${thrown.fix}`
      : `Not saved. The limit of ${plural(Number(thrown.details?.limit), "endpoint")} is reached.`;
    return { ...f, refusal: { title, errors: new Map() } };
  }
  const labels = labelsOf(parts);
  const locate = (error: FieldError): FieldError => {
    const [root, field = ""] = error.path.split("."), part = parts.find(({ setting }) => setting === root);
    return parts.map((one) => one.locate?.(error, f)).find(Boolean) ||
      (field !== root && Object.hasOwn(part?.labels ?? {}, field) ? { ...error, path: field } : error);
  };
  return { ...f, refusal: refusalOf(thrown, labels, locate) };
}

/** The status of the page that shows a refused form. */
export const refusedStatus = (thrown: unknown): number =>
  thrown instanceof ApiError && thrown.status === 403 ? 403 : 400;
