/** A new Django project with the settings of its deployment checklist, as an internal target. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { appendFileSync, readFileSync } from "node:fs";
import { ROOT } from "../../../docs/support/blocks.ts";
import { pathWithCommand } from "../../../docs/support/installed.ts";
import { expecting, type Json, makeApi, makeEndpoint } from "../../../e2e/process/support/api.ts";
import {
  makePlace,
  platformKey,
  Process,
  spawnUnread,
  startService,
} from "../../../e2e/process/support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { needsToolchain, PINNED_PYTHON, runCommands } from "../../../support/toolchains.ts";

const COMMAND = `
pylota-webhooks endpoints update "$ENDPOINT" \\
  --header "Host: app.example.com" --header "X-Forwarded-Proto: https"
`;

const SETTINGS = `
import os
SECRET_KEY = os.environ["DJANGO_SECRET_KEY"]
DEBUG = False
ALLOWED_HOSTS = ["app.example.com"]
SECURE_SSL_REDIRECT = True
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
SECURE_HSTS_SECONDS = 31536000
SECURE_HSTS_INCLUDE_SUBDOMAINS = SECURE_HSTS_PRELOAD = True
SESSION_COOKIE_SECURE = CSRF_COOKIE_SECURE = True
MAILERS = {"default": {"BACKEND": "django.core.mail.backends.smtp.EmailBackend"}}
`;

const URLS = `
import os
from pylota.django import webhook

@webhook(os.environ["PYLOTA_SECRET"])
def received(event):
    print("verified", event["data"]["order_id"], flush=True)

urlpatterns.append(path("hook", received))
`;

const secret = (): string => randomBytes(32).toString("base64");
const oneLine = (text: string): string => text.trim().replace(/\s+/g, " ");

Deno.test(needsToolchain("Django's production settings accept an internal delivery", "python"), async () => {
  const port = freePort();
  await using place = await makePlace({
    PM_ENV: "production",
    PM_HOST: "127.0.0.1",
    PM_PUBLIC_URL: "https://webhooks.example.com",
    PM_MASTER_KEY: secret(),
    PM_KEY_PEPPER: secret(),
    PM_HASH_KEY: secret(),
    PM_UNKNOWN_TYPES: "register",
    PM_INTERNAL_TARGETS: `127.0.0.1:${port},`,
  });
  const { env, folder } = place, key = await platformKey(env), call = makeApi(env.PM_PORT!, key);
  await using _service = await startService(env);
  const endpoint = await makeEndpoint(call, null, `http://127.0.0.1:${port}/hook`);

  const djangoEnv = {
    PYTHONPATH: `${ROOT}clients/python`,
    PYTHONDONTWRITEBYTECODE: "1",
    PYLOTA_SECRET: endpoint.secret,
    DJANGO_SECRET_KEY: secret() + secret(),
  };
  await runCommands("django-admin startproject shop .", { cwd: folder });
  appendFileSync(`${folder}/shop/settings.py`, SETTINGS);
  appendFileSync(`${folder}/shop/urls.py`, URLS);
  await runCommands("python manage.py check --deploy --fail-level WARNING", { cwd: folder, env: djangoEnv });
  const uvicorn = [PINNED_PYTHON, "-m", "uvicorn", "shop.asgi:application", "--port", String(port)];
  // Uvicorn would otherwise read X-Forwarded-Proto in Django's place, because the request comes from this machine.
  await using django = new Process(spawnUnread([...uvicorn, "--no-proxy-headers"], djangoEnv, folder));
  await django.says(/Uvicorn running/);

  const path = `/v1/webhooks/${endpoint.id}`;
  const tested = async (): Promise<Json> => (await call("POST", `${path}/test`)).text;
  assert.match(await tested(), /"http_status":400.*refuse this host name/);
  await expecting(200, call("PATCH", path, { headers: { Host: "app.example.com" } }));
  assert.match(await tested(), /redirect_to_https.*X-Forwarded-Proto: https and Host/);
  await expecting(200, call("PATCH", path, { headers: null }));

  assert.ok(oneLine(readFileSync(`${ROOT}docs/operate/secure.md`, "utf8")).includes(oneLine(COMMAND)));
  await runCommands(COMMAND, {
    env: {
      PATH: await pathWithCommand(folder),
      PYLOTA_URL: `http://127.0.0.1:${env.PM_PORT}`,
      PYLOTA_KEY: key,
      ENDPOINT: endpoint.id,
    },
  });
  await expecting(
    201,
    call("POST", "/v1/events", { tenant: "acme", type: "order.paid", data: { order_id: "ord_1" } }),
  );
  await django.says(/verified ord_1[^]*"POST \/hook HTTP\/1.1" 20\d/);
});
