/** Removes the path of `PM_PUBLIC_URL` from a request, if the proxy has not. No route ever sees that path. */

/** With `/hooks`, `/hooks/docs?q=a` becomes `/docs?q=a`. The target may also be an absolute URL. */
export function stripBasePath(target: string, basePath = ""): string {
  if (basePath === "") return target;
  const origin = /^https?:\/\/[^/?]*/i.exec(target)?.[0] ?? "";
  if (!target.startsWith(basePath, origin.length)) return target;
  const rest = target.slice(origin.length + basePath.length);
  if (rest.startsWith("/")) return origin + rest;
  return rest === "" || rest.startsWith("?") ? `${origin}/${rest}` : target;
}

export function withoutBasePath(request: Request, basePath?: string): Request {
  const url = stripBasePath(request.url, basePath);
  return url === request.url ? request : copyRequest(request, url, request.headers);
}

/** `new Request(url, request)` would read the request's signal, about which `Deno.serve` prints a warning. */
export function copyRequest({ method, body }: Request, url: string, headers: Headers): Request {
  const init = { method, headers, body: method === "GET" || method === "HEAD" ? null : body, duplex: "half" };
  return new Request(url, init);
}
