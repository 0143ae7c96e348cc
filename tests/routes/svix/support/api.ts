/** The in-process API of `tests/routes/api/support.ts` with `/api/v1` switched on. Its pump does not run. */
import assert from "node:assert/strict";
import { type Answer, type Api, type ApiOptions, type Json, withApi } from "../../api/support.ts";

export interface SvixApi extends Api {
  /** A platform key with all permissions. */
  token: string;
  /** Calls a path below `/api/v1`. */
  svix(method: string, path: string, body?: unknown, token?: string): Promise<Answer>;
  /** Creates an application with this uid. */
  app(uid: string): Promise<Json>;
}

export function withSvixApi(test: (api: SvixApi) => Promise<void>, options: ApiOptions = {}) {
  return withApi(async (api) => {
    const { secret: token } = await api.key();
    const svix: SvixApi["svix"] = (method, path, body, key = token) =>
      api.call(method, `/api/v1${path}`, { key, body });
    const app = async (uid: string) => succeeded(await svix("POST", "/app", { name: uid, uid }), 201);
    await test(Object.assign(api, { token, svix, app }));
  }, { svixApi: true, ...options });
}

/** Serves the API on 127.0.0.1, for an SDK's `serverUrl`. */
export function listen(api: Pick<Api, "fetch">): { serverUrl: string } & AsyncDisposable {
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    (request) => api.fetch(request),
  );
  return {
    serverUrl: `http://127.0.0.1:${server.addr.port}`,
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
}

export function succeeded(answer: Answer, status = 200): Json {
  assert.equal(answer.status, status, answer.text);
  return answer.body;
}

export function failed(answer: Answer, status: number, code: string): string {
  assert.deepEqual([answer.status, answer.body?.code], [status, code], answer.text);
  return answer.body.detail;
}

/** The fields of a 422, such as `body.url`. */
export const invalidFields = (answer: Answer): string[] =>
  succeeded(answer, 422).detail.map(({ loc }: Json) => loc.join("."));
