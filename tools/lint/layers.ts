/**
 * Lint rules that keep the layers apart:
 *
 * - `effects`: the clock, randomness and timers are touched in `lib/runtime/ports.ts` alone, the network in `runtimes/`.
 * - `keys`: keys of the store are built in `lib/store/rows/` alone.
 * - `store`, `needs` (`routes_rule.ts`): routes call actors, and state which services they use.
 * - `releases` (`releases_rule.ts`): only `migrations/` names a release.
 * - `runtime` (`runtime_rule.ts`): code above the host uses no API of one runtime.
 */
import { pathOf } from "./project_path.ts";
import { releases } from "./releases_rule.ts";
import { needs, store } from "./routes_rule.ts";
import { runtime } from "./runtime_rule.ts";

/** May touch every effect. */
const TOOLS =
  /^(tests|tools|cli|bench|clients|examples|ops)\/|^lib\/runtime\/ports\.ts$|^runtimes\/\w+\/threads\/watchdog_worker\.ts$/;
/** The hosts listen, dial and resolve. The dialer on `fetch` calls the function that a host gives it. */
const NETWORK = /^runtimes\/|^lib\/http\/dialer_fetch\.ts$/;
const KEYS = /^lib\/store\/(key|rows\/\w+)\.ts$|^(tests|tools|cli|bench)\//;

type Effect = "the clock" | "randomness" | "timers" | "the network";

/** `object.member`, called or passed on. */
const MEMBERS: Record<string, Effect> = {
  "Date.now": "the clock",
  "performance.now": "the clock",
  "Math.random": "randomness",
  "crypto.getRandomValues": "randomness",
  "crypto.randomUUID": "randomness",
  "AbortSignal.timeout": "timers",
  "Deno.connect": "the network",
  "Deno.connectTls": "the network",
  "Deno.startTls": "the network",
  "Deno.listen": "the network",
  "Deno.listenTls": "the network",
  "Deno.listenDatagram": "the network",
  "Deno.resolveDns": "the network",
  "Deno.serve": "the network",
};

/** Globals that are called. */
const CALLS: Record<string, Effect> = {
  setTimeout: "timers",
  setInterval: "timers",
  setImmediate: "timers",
  fetch: "the network",
  Date: "the clock",
};

/** Globals that are constructed. */
const CONSTRUCTED: Record<string, Effect> = {
  WebSocket: "the network",
  EventSource: "the network",
  WebSocketStream: "the network",
};

/** What `node:crypto` has beside pure functions. */
const RANDOM_IMPORTS = new Set([
  "randomBytes",
  "randomUUID",
  "randomInt",
  "randomFill",
  "randomFillSync",
  "webcrypto",
]);
const NETWORK_MODULES = /^(undici$|npm:undici|node:(net|tls|dns|http|https|http2|dgram)(\/|$))/;
const TIMER_MODULES = /^node:timers(\/|$)/;

/** Members of the store that take a key first. */
const KEYED_CALLS = new Set(["get", "set", "delete"]);
const KEY_PROPERTIES = new Set(["key", "prefix", "start", "end"]);

function allowed(filename: string, effect: Effect): boolean {
  const path = pathOf(filename);
  return TOOLS.test(path) || (effect === "the network" && NETWORK.test(path));
}

const effects: Deno.lint.Rule = {
  create(context) {
    const refuse = (node: Deno.lint.Node, what: string, effect: Effect): void => {
      if (allowed(context.filename, effect)) return;
      context.report({
        node,
        message: `${what} touches ${effect} outside the ports`,
        hint: "Take it as a port (lib/runtime/ports.ts): now(), timers, random, ids, resolver, dialer.",
      });
    };
    return {
      MemberExpression(node) {
        const { property } = node;
        const object = unwrapGlobal(node.object);
        if (property.type !== "Identifier" || object === null) return;
        const what = `${object}.${property.name}`;
        if (Object.hasOwn(MEMBERS, what)) refuse(node, what, MEMBERS[what]!);
        else if (object === "globalThis" && property.name !== "Date" && Object.hasOwn(CALLS, property.name)) {
          refuse(node, what, CALLS[property.name]!);
        }
      },
      CallExpression(node) {
        if (node.callee.type !== "Identifier" || !Object.hasOwn(CALLS, node.callee.name)) return;
        refuse(node, `${node.callee.name}()`, CALLS[node.callee.name]!);
      },
      NewExpression(node) {
        if (node.callee.type !== "Identifier") return;
        const { name } = node.callee;
        if (name === "Date" && node.arguments.length === 0) refuse(node, "new Date()", "the clock");
        else if (Object.hasOwn(CONSTRUCTED, name)) refuse(node, `new ${name}()`, CONSTRUCTED[name]!);
      },
      ImportDeclaration(node) {
        if (node.importKind === "type") return;
        const from = node.source.value;
        if (NETWORK_MODULES.test(from)) refuse(node, from, "the network");
        if (TIMER_MODULES.test(from)) refuse(node, from, "timers");
        if (from !== "node:crypto") return;
        for (const specifier of node.specifiers) {
          if (specifier.type !== "ImportSpecifier" || specifier.imported.type !== "Identifier") continue;
          const { name } = specifier.imported;
          if (RANDOM_IMPORTS.has(name)) refuse(specifier, name, "randomness");
        }
      },
    };
  },
};

/** `x` of `x.y` and of `globalThis.x.y`. */
function unwrapGlobal(node: Deno.lint.Node): string | null {
  if (node.type === "Identifier") return node.name;
  if (node.type !== "MemberExpression" || node.property.type !== "Identifier") return null;
  return unwrapGlobal(node.object) === "globalThis" ? node.property.name : null;
}

const keys: Deno.lint.Rule = {
  create(context) {
    if (KEYS.test(pathOf(context.filename))) return {};
    const refuse = (node: Deno.lint.Node): void =>
      context.report({
        node,
        message: "A key of the store is built outside lib/store/rows/",
        hint:
          "Add a function to the feature's file in lib/store/rows/, with the schema of its value beside it.",
      });
    return {
      CallExpression(node) {
        const { callee } = node, first = node.arguments[0];
        if (callee.type !== "MemberExpression" || callee.property.type !== "Identifier") return;
        if (first?.type !== "ArrayExpression") return;
        if (KEYED_CALLS.has(callee.property.name)) refuse(first);
        else if (callee.property.name === "getMany") {
          for (const item of first.elements) if (item?.type === "ArrayExpression") refuse(item);
        }
      },
      Property(node) {
        if (node.value.type !== "ArrayExpression" || node.key.type !== "Identifier") return;
        // An empty array or one of numbers is no key of this store: all families begin with a name.
        const first = node.value.elements[0];
        const named = first?.type === "SpreadElement" ||
          first?.type === "Literal" && typeof first.value === "string";
        if (KEY_PROPERTIES.has(node.key.name) && named) refuse(node.value);
      },
    };
  },
};

const plugin: Deno.lint.Plugin = {
  name: "layers",
  rules: { effects, keys, needs, releases, runtime, store },
};
export default plugin;
