/** Writes the configuration with which a local `workerd` runs one Worker, as its `wrangler.json` describes it. */
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

/** The fields of a `wrangler.json` that a local run needs. */
export interface WranglerConfig {
  compatibility_date: string;
  compatibility_flags?: string[];
  assets?: { binding: string } | undefined;
  durable_objects: { bindings: { name: string; class_name: string }[] };
}

export interface LocalWorker {
  /** The Worker, bundled into one ES module. Its static assets, if any, are in the folder `assets` beside it. */
  script: string;
  wrangler: WranglerConfig;
  /** `host:port` to listen on. */
  address: string;
  /** Holds the objects' SQLite files. It is created if it is missing. */
  dataFolder: string;
  /** Variables of workerd's environment that the Worker gets. Their values are written to no file. */
  variables: readonly string[];
  /** What `fetch` may reach: networks such as `127.0.0.1/32`, or `public`. */
  reachable: readonly string[];
  /** Certificates, as PEM, of authorities that are trusted beside the public ones. */
  authorities?: readonly string[] | undefined;
}

/** A text in Cap'n Proto's notation. */
const text = (value: string): string => JSON.stringify(value);
const list = (items: readonly string[]): string => `[${items.join(", ")}]`;

/** @param folder gets the configuration and a copy of the script. @returns the arguments of `workerd` */
export function writeWorkerdConfig(folder: string, worker: LocalWorker): string[] {
  const { wrangler, dataFolder } = worker, objects = wrangler.durable_objects.bindings;
  const namespaces = objects.map(({ class_name }) =>
    `(className = ${text(class_name)}, uniqueKey = ${text(class_name)}, enableSql = true)`
  );
  const bindings = [
    ...objects.map(({ name, class_name }) =>
      `(name = ${text(name)}, durableObjectNamespace = ${text(class_name)})`
    ),
    ...worker.variables.map((name) => `(name = ${text(name)}, fromEnvironment = ${text(name)})`),
  ];
  const disks = [`(name = "data", disk = (path = ${text(dataFolder)}, writable = true))`];
  const assets = resolve(dirname(worker.script), "assets");
  if (wrangler.assets !== undefined && existsSync(assets)) {
    // A disk service responds to a GET with the file or a 404, as Cloudflare's binding does.
    disks.push(`(name = "assets", disk = (path = ${text(assets)}))`);
    bindings.push(`(name = ${text(wrangler.assets.binding)}, service = "assets")`);
  }
  mkdirSync(dataFolder, { recursive: true, mode: 0o700 });
  copyFileSync(worker.script, join(folder, "worker.js"));
  const config = join(folder, "workerd.capnp");
  writeFileSync(
    config,
    `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  sockets = [(name = "http", address = ${text(worker.address)}, http = (), service = "main")],
  services = [
    (name = "internet", network = (
      allow = ${list(worker.reachable.map(text))},
      tlsOptions = (trustBrowserCas = true, trustedCertificates = ${
      list((worker.authorities ?? []).map(text))
    }),
    )),
    ${disks.join(", ")},
    (name = "main", worker = (
      modules = [(name = "worker.js", esModule = embed "worker.js")],
      compatibilityDate = ${text(wrangler.compatibility_date)},
      compatibilityFlags = ${list((wrangler.compatibility_flags ?? []).map(text))},
      durableObjectStorage = (localDisk = "data"),
      durableObjectNamespaces = ${list(namespaces)},
      bindings = ${list(bindings)},
    )),
  ],
);
`,
  );
  return ["serve", config];
}
