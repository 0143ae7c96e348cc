/** Starts the receivers of `clients/receiver_code.ts` in their real frameworks, as far as this machine has them. */
import type { Framework } from "../../../clients/receiver_code.ts";
import { Process } from "../../e2e/process/support/process.ts";
import { freePort } from "../../support/free_port.ts";
import { PYTHON, succeeds } from "../../support/python.ts";
import { BUILD_PATIENCE_MS, eventually } from "../../support/within.ts";
import { program } from "./blocks.ts";

export interface Receiver extends AsyncDisposable {
  url: string;
  /** What it has printed. */
  printed(): string;
}

/** How a framework's code is run. */
interface Way {
  /** Where the code goes, and what a project of this framework has around it. */
  file: string;
  around?: Record<string, string>;
  /** Commands of which one must succeed. Its program is handed to `run`. */
  has: string[][];
  /** A shell command that runs to its end before the receiver starts. */
  build?: string;
  run(port: number, lead: string): string[];
  path?: string;
}

const PYTHONS = (module: string) => [PYTHON, "python3"].map((python) => [python, "-c", `import ${module}`]);

const WAYS: Record<string, Way> = {
  express: {
    file: "receiver.mjs",
    has: [["node", "--version"]],
    run: () => ["node", "receiver.mjs"],
  },
  // Next.js calls the function of a route with a web request. So does this.
  next: {
    file: "app/hook/route.js",
    around: {
      "package.json": '{ "type": "module" }',
      "serve.js":
        'import { POST } from "./app/hook/route.js";\nDeno.serve({ hostname: "127.0.0.1", port: Number(Deno.args[0]) }, POST);\n',
    },
    has: [["npm", "--version"]],
    run: (port) => [Deno.execPath(), "run", "--allow-all", "serve.js", String(port)],
  },
  hono: {
    file: "receiver.ts",
    around: { "deno.json": "{}" },
    has: [[Deno.execPath(), "--version"]],
    run: () => [Deno.execPath(), "run", "--allow-env", "--allow-net", "receiver.ts"],
  },
  fastapi: {
    file: "receiver.py",
    has: PYTHONS("fastapi, uvicorn"),
    run: (port, python) => [python, "-m", "uvicorn", "receiver:app", "--port", String(port)],
  },
  django: {
    file: "views.py",
    around: {
      "urls.py": 'from django.urls import path\nimport views\n\nurlpatterns = [path("hook", views.hook)]\n',
      "settings.py": 'SECRET_KEY = "x"\nROOT_URLCONF = "urls"\nALLOWED_HOSTS = ["*"]\n' +
        'MIDDLEWARE = ["django.middleware.csrf.CsrfViewMiddleware"]\n' +
        "DATA_UPLOAD_MAX_MEMORY_SIZE = 32 * 1024 * 1024\n",
    },
    has: PYTHONS("django"),
    run: (port, python) => [
      python,
      "-m",
      "django",
      "runserver",
      "--noreload",
      "--settings=settings",
      "--pythonpath=.",
      String(port),
    ],
  },
  flask: {
    file: "receiver.py",
    has: PYTHONS("flask"),
    run: (port, python) => [python, "-m", "flask", "--app", "receiver", "run", "--port", String(port)],
  },
  go: {
    file: "main.go",
    has: [["go", "version"]],
    // With an empty cache Go compiles its standard library, which takes half as long without optimizations.
    build: "CGO_ENABLED=0 go build -gcflags='all=-N -l -dwarf=false' -ldflags=-w -o receiver main.go",
    run: () => ["sh", "-c", "exec ./receiver"],
  },
  rails: {
    file: "hooks_controller.rb",
    around: {
      "serve.rb": `require "action_controller"
require "rack/handler/webrick"
require_relative "hooks_controller"
$stdout.sync = true
routes = ActionDispatch::Routing::RouteSet.new
routes.draw { post "/hook", to: "hooks#create" }
Rack::Handler::WEBrick.run(routes, Host: "127.0.0.1", Port: ARGV[0].to_i)
`,
    },
    has: [["ruby", "-e", 'require "action_controller"; require "rack/handler/webrick"']],
    run: (port) => ["ruby", "serve.rb", String(port)],
  },
  laravel: {
    file: "routes/api.php",
    around: {
      "serve.php": `<?php
require_once 'Illuminate/autoload.php';
$app = new Illuminate\\Foundation\\Application(__DIR__);
$app->instance('config', new Illuminate\\Config\\Repository([
    'services' => ['webhooks' => ['secret' => getenv('SHOP_WEBHOOK_SECRET')]],
    'logging' => ['default' => 'errorlog', 'channels' => ['errorlog' => ['driver' => 'errorlog']]],
    'view' => ['paths' => [], 'compiled' => __DIR__],
]));
foreach (['Filesystem\\Filesystem', 'View\\View'] as $provider) {
    $app->register("Illuminate\\\\{$provider}ServiceProvider");
}
$app->instance('request', Illuminate\\Http\\Request::capture());
Illuminate\\Support\\Facades\\Facade::setFacadeApplication($app);
$app['router']->prefix('api')->group(__DIR__ . '/routes/api.php');
try {
    $app['router']->dispatch($app['request'])->send();
} catch (Symfony\\Component\\HttpKernel\\Exception\\HttpException $refused) {
    http_response_code($refused->getStatusCode());
}
`,
    },
    path: "/api/hook",
    has: [["php", "-r", "require 'Illuminate/autoload.php';"]],
    run: (port) => ["php", "-S", `127.0.0.1:${port}`, "serve.php"],
  },
  java: {
    file: "Receiver.java",
    has: [["java", "--version"]],
    run: () => ["java", "Receiver.java"],
  },
};

/** The program that has this framework, or null where this machine has none. */
export const programOf = ({ id }: Framework): string | null =>
  WAYS[id]!.has.find(([name, ...args]) => succeeds(name!, ...args))?.[0] ?? null;

/** The code listens on port 3000 of every interface. In a test it listens on a free port of 127.0.0.1. */
const onLoopback = (code: string, port: number): string =>
  code.replace("listen(3000)", 'listen(3000, "127.0.0.1")')
    .replace("{ port: 3000 }", '{ hostname: "127.0.0.1", port: 3000 }')
    .replace('":3000"', '"127.0.0.1:3000"')
    .replace("InetSocketAddress(3000)", 'InetSocketAddress("127.0.0.1", 3000)')
    .replaceAll("3000", String(port));

/** @param lead what `programOf` found */
export async function startReceiver(
  { id, language, install }: Framework,
  lead: string,
  code: string,
  env: Record<string, string>,
): Promise<Receiver> {
  const way = WAYS[id]!;
  const folder = await Deno.makeTempDir({ prefix: "pm-receiver-" }), port = freePort();
  const clean = () => Deno.remove(folder, { recursive: true });
  try {
    const files = { ...way.around, [way.file]: onLoopback(code, port) };
    for (const [path, text] of Object.entries(files)) {
      await Deno.mkdir(`${folder}/${path}`.replace(/\/[^/]*$/, ""), { recursive: true });
      await Deno.writeTextFile(`${folder}/${path}`, text);
    }
    const build = language === "js" || language === "ts" ? install : way.build;
    if (build) {
      const built = await program("sh", ["-c", build], { cwd: folder, patienceMs: BUILD_PATIENCE_MS });
      if (built?.code !== 0) throw new Error(`${build}: ${built?.text}`);
    }
    const [name, ...args] = way.run(port, lead);
    const child = new Deno.Command(name!, {
      args,
      cwd: folder,
      env: { ...env, PYTHONUNBUFFERED: "1" },
      stdin: "null",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    const process = new Process(child);
    const url = `http://127.0.0.1:${port}${way.path ?? "/hook"}`;
    const stop = async () => {
      await process[Symbol.asyncDispose]();
      await clean();
    };
    try {
      await eventually(`${id} answers`, async () => {
        if (process.ended) throw new Error(`${id} ended:\n${process.output}`);
        return await fetch(url, { method: "POST" }).then(
          (r) => r.body?.cancel().then(() => true) ?? true,
          () => false,
        );
      });
    } catch (error) {
      await stop();
      throw error;
    }
    return { url, printed: () => process.output, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await clean().catch(() => {});
    throw error;
  }
}
