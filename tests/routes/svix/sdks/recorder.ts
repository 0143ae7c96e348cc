/** A proxy on 127.0.0.1 in front of a service. It records each response as it was sent, before an SDK reads it. */
import { within } from "../../../support/within.ts";

export interface Recorded {
  method: string;
  path: string;
  status: number;
  contentType: string | null;
  text: string;
}

export interface Recorder extends AsyncDisposable {
  serverUrl: string;
  port: number;
  responses: Recorded[];
}

const FORWARDED = ["authorization", "content-type", "idempotency-key", "accept", "user-agent"];

export function startRecorder(servicePort: string): Recorder {
  const responses: Recorded[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const { method } = request, { pathname: path, search } = new URL(request.url);
    const response = await fetch(`http://127.0.0.1:${servicePort}${path}${search}`, {
      method,
      headers: [...request.headers].filter(([name]) => FORWARDED.includes(name)),
      body: method === "GET" || method === "HEAD" ? null : await request.arrayBuffer(),
    });
    const { status, headers } = response, text = await response.text();
    responses.push({ method, path, status, contentType: headers.get("content-type"), text });
    return new Response(text === "" ? null : text, { status, headers });
  });
  const { port } = server.addr;
  return {
    serverUrl: `http://127.0.0.1:${port}`,
    port,
    responses,
    [Symbol.asyncDispose]: () => within("the proxy ends", server.shutdown()),
  };
}

/** Of paths such as `/app/{id}`, the one that a request's path matches. A literal part wins over a parameter. */
export function templateOf(templates: readonly string[], path: string): string | undefined {
  const partsOf = (text: string): string[] => text.replace(/\/$/, "").split("/"), given = partsOf(path);
  return templates.toSorted().find((template) => {
    const parts = partsOf(template);
    return parts.length === given.length && parts.every((part, i) => part[0] === "{" || part === given[i]);
  });
}
