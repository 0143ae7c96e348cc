/** A QuickJS context with all that code may use (`guest/`), and one run in it. The engine restores its memory after each run. */
import type { QuickJSContext, QuickJSHandle, QuickJSWASMModule } from "quickjs-emscripten-core";
import { makeLru } from "../../../lru.ts";
import type { CodeOrder } from "../../ports.ts";
import base from "./base.js" with { type: "text" };
import caller from "./caller.js" with { type: "text" };
import locale from "./locale.js" with { type: "text" };
import numbers from "./numbers.js" with { type: "text" };
import url from "./url.js" with { type: "text" };
import web from "./web.js" with { type: "text" };
import { withCallee } from "../host/callee.ts";
import { type HostCalls, makeHostCalls } from "../host/host_calls.ts";
import { INTL_METHODS } from "../host/intl.ts";
import { MAX_CODE_ERROR_CHARS } from "../limits.ts";
import { EventNumbers } from "../numbers/event_numbers.ts";
import { instrument, type Instrumented } from "../numbers/instrument.ts";
import { outlineOf } from "../outline.ts";

const STACK_BYTES = 128 * 1_024;
/** Promise jobs between two looks at the result and the time. */
const JOBS_AT_ONCE = 100;
const CODES_CACHED = 50;
const USES_BIGINT = /BigInt|\dn\b/;

const instrumented = makeLru<string, Instrumented>(CODES_CACHED);

export class Guest {
  readonly #context: QuickJSContext;
  #caller!: QuickJSHandle;
  #host: HostCalls = makeHostCalls(null);
  #isOver = (): boolean => false;

  private constructor(quickjs: QuickJSWASMModule) {
    const runtime = quickjs.newRuntime({ maxStackSizeBytes: STACK_BYTES });
    runtime.setInterruptHandler(() => this.#isOver());
    this.#context = runtime.newContext();
  }

  /** @param breathe lets others have the thread between two parts (L1) */
  static async open(quickjs: QuickJSWASMModule, breathe: () => Promise<void> | void): Promise<Guest> {
    const guest = new Guest(quickjs), context = guest.#context;
    const install = async (source: string, first: QuickJSHandle, settings: unknown = null) => {
      await breathe();
      const module = context.unwrapResult(context.evalCode(source, "sandbox", { type: "module" }));
      const second = context.unwrapResult(context.evalCode(`(${JSON.stringify(settings)})`));
      return context.unwrapResult(context.callMethod(module, "default", [first, second]));
    };
    const callHost = context.newFunction(
      "host",
      (name, json) => context.newString(guest.#host.call(context.getString(name), context.getString(json))),
    );
    const shared = await install(base, callHost);
    for (const source of [numbers, url, web]) await install(source, shared);
    await install(locale, shared, INTL_METHODS);
    guest.#caller = await install(caller, shared, { maxErrorChars: MAX_CODE_ERROR_CHARS });
    return guest;
  }

  /** Of the last run, also of one that was ended. */
  get logs(): string[] {
    return this.#host.logs;
  }

  /**
   * @param prepared is called after the code was parsed and the event's numbers indexed, which is not the code's time
   * @returns the text that `guest/caller.js` describes, with the event's digits restored
   */
  run(
    { code, event, maxBytes, fallback = false, bare = false, logs = false, outline }: CodeOrder,
    isOver: () => boolean,
    prepared = (): unknown => null,
  ): string {
    this.#host = makeHostCalls(null, code);
    if (outline) return `{}\n${JSON.stringify({ fields: outlineOf(code) })}\nnull`;
    const context = this.#context;
    const digits = event === null ? null : EventNumbers.of(event, code, fallback);
    if (digits !== null) {
      const marksOperators = digits.long.hasMoved || !digits.long.isEmpty && USES_BIGINT.test(code);
      const key = `${+marksOperators}${code}`;
      const marked = instrumented.get(key) ?? instrument(code, marksOperators);
      instrumented.set(key, marked);
      this.#host = makeHostCalls(digits, code);
      [code, event, digits.copies] = [marked.code, digits.event, marked.copies];
      prepared();
    }
    this.#isOver = isOver;
    const call = (name: string, ...args: QuickJSHandle[]) => context.callMethod(this.#caller, name, args);
    let step = call(
      "prepare",
      context.newString(
        JSON.stringify({ maxBytes, bare, logs, spelled: digits?.values }),
      ),
    );
    if (!step.error) step = context.evalCode(code, "code.js", { type: "module" });
    if (!step.error) {
      step = call("start", step.value, event === null ? context.null : context.newString(event));
    }
    if (step.error) call("thrown", step.error);
    for (;;) {
      step = call("answer");
      if (step.error) return "!The code threw.";
      if (context.typeof(step.value) === "string") {
        return restored(withCallee(context.getString(step.value), code), digits);
      }
      if (isOver() || !context.runtime.hasPendingJob()) {
        return "!The code waits for a promise that never settles.";
      }
      context.runtime.executePendingJobs(JOBS_AT_ONCE);
    }
  }
}

function restored(answer: string, digits: EventNumbers | null): string {
  if (digits === null || answer.startsWith("!")) return answer;
  const [headers = "", rest, body = ""] = answer.split("\n", 3);
  try {
    return `${digits.restoreJson(headers)}\n${rest}\n${digits.restoreJson(body, "body")}`;
  } catch (error) {
    return `!${(error as Error).message}`;
  }
}
