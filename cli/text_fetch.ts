/** The part of `fetch` that a call of the API needs. A runtime whose `fetch` is slow to load can supply its own. */

export interface TextRequest {
  method?: string;
  headers?: Record<string, string>;
  body?: string | null;
  signal: AbortSignal;
  /** The key must reach nobody but the service. */
  redirect: "error";
}

export interface TextResponse extends Pick<Response, "ok" | "status" | "text"> {
  headers: Pick<Headers, "get">;
}

export type TextFetch<R extends TextResponse = TextResponse> = (
  url: string,
  request: TextRequest,
) => Promise<R>;
