/** The intended breaks of programs that follow the previous release's manual. `accept.ts` says what each needs. */
import type { Break } from "./accept.ts";

type Reason = Pick<Break, "gain" | "upgradeStep">;
type Sighting = Omit<Break, keyof Reason | "release">;

/** One row of the changelog's table, with each place where a comparison finds it. */
const after = (release: string, reason: Reason, ...sightings: Sighting[]): Break[] =>
  sightings.map((one) => ({ release, ...reason, ...one }));
const behaviour = (call: RegExp, what: RegExp): Sighting => ({ seenIn: "behaviour", call, what });
const types = (call: RegExp, what: RegExp): Sighting => ({ seenIn: "types", call, what });

export const BREAKS: readonly Break[] = [
  ...after(
    "0.15.0",
    {
      gain: "A receiver can use the sequence, and tell a test by its signed body.",
      upgradeStep:
        "Let strict receivers allow both fields, and add `owner` to events that typed tests build.",
    },
    behaviour(/listen \$RECEIVER\/laptop/, /^stdout gained " {2}\\"owner\\": null,"$/),
    types(/^generated names/, /Event\d*\.(owner|test) is new$/),
  ),
  ...after(
    "0.15.0",
    { gain: "A different event is never dropped.", upgradeStep: "Give each event its own id" },
    behaviour(/: send other data under a used id$/, /^it now fails: .*"code":"event_id_conflict"/),
  ),
  ...after(
    "0.15.0",
    {
      gain: "A change cannot erase what it does not name.",
      upgradeStep: "Write `headers` for `header_changes`, and `--header` for `--set-header`.",
    },
    types(/^exports/, /\.header_changes is gone$/),
  ),
  ...after(
    "0.15.0",
    {
      gain: "Another server's 200 is not taken for a stored event.",
      upgradeStep: "Let your proxy pass the header on, and set it in mocks.",
    },
    behaviour(/: a proxy's 200$/, /^it now fails: .*"code":"unexpected_answer"/),
  ),
  ...after(
    "0.15.0",
    {
      gain: "A forgotten tenant leaks no customer's events.",
      upgradeStep: "Name the scope in scripts and files.",
    },
    behaviour(
      /: config diff webhooks\.yaml/,
      /^stdout gained .*endpoints\.crm is new and gets every customer's/,
    ),
  ),
  ...after(
    "0.15.0",
    {
      gain: "A second rotation cannot cut off a receiver or a provider.",
      upgradeStep: "Remove the option. To end all earlier secrets or URLs, rotate with an overlap of 0.",
    },
    behaviour(/: sources rotate-url/, /^stdout (lost "Only the new URL and|gained "Each earlier URL works)/),
    types(/^exports/, /\.keep_previous is gone$|\.rotation no longer accepts ("ended_\w+"|Literal)$/),
  ),
  ...after(
    "0.15.0",
    {
      gain:
        "A credential is refused, where a warning about every header let it reach the readers of a queue.",
      upgradeStep: "Remove or rename the header.",
    },
    behaviour(
      /: config apply (archive|amz-header)\.yaml/,
      /\.warnings lost .*become attributes, which everybody/,
    ),
  ),
  ...after(
    "0.15.0",
    {
      gain: "An endpoint never gets another version's form.",
      upgradeStep: "Remove `missing_forms` from calls and files",
    },
    types(/^exports/, /\.missing_forms is gone$/),
  ),
  ...after(
    "0.15.0",
    {
      gain: "The event is retried instead of lost, and the reason stays in the receiver's own log.",
      upgradeStep: "Return nothing after a success, and give an arrow function braces.",
    },
    behaviour(
      /: a handler that returns (false|an object)$/,
      /^result\.status: 204 became 500$|^stderr\.warnings lost .*but the event was acknowledged/,
    ),
    behaviour(
      /: a handler that returns a fetch that gets 404$/,
      /^result\.(body|headers\.content-type): .* became (""|nothing)$|^stderr\.warnings lost .*responds 502/,
    ),
    behaviour(
      /django: a view that ends with a (dict|tuple)$/,
      /^result\.text: .*which is no response|^result\.instance_of\.AttributeError: /,
    ),
  ),
  ...after(
    "0.15.0",
    {
      gain: "An HTTP client's 410 cannot disable the endpoint.",
      upgradeStep: "In tests, expect 500. Use FastAPI's `webhook` only in `Depends`.",
    },
    behaviour(/fetch: a handler that throws$/, /^it no longer fails: .*"status":500/),
    behaviour(
      /django: a view that ends with an error$/,
      /^result\.text: .*raised RuntimeError: The database is down|^result\.instance_of\.RuntimeError: /,
    ),
    behaviour(
      /fastapi: a view that ends with (a dict|a tuple|an error)$/,
      /became ("application\/json"|.*"detail":"Internal Server Error"\}\})$|gained "error: The webhook view failed/,
    ),
    types(/^exports \(py\)/, /^webhook\(\) may now be AsyncIterator$/),
  ),
  ...after(
    "0.15.0",
    {
      gain: "A rejected event cannot go unnoticed.",
      upgradeStep: "Catch the error, and read its `results`.",
    },
    behaviour(/: a batch with a rejected event$/, /^it now fails: .*"code":"events_rejected"/),
  ),
  ...after(
    "0.15.0",
    {
      gain: "Each refusal of a value says what to send instead.",
      upgradeStep: "Pass the value itself, or convert the field as the error says.",
    },
    behaviour(/mjs: data that JSON cannot hold$/, /^result\.message: .* is NaN\. Send null or text\."$/),
  ),
  ...after(
    "0.15.0",
    {
      gain: "The types allow each valid call.",
      upgradeStep: "If you read values of these types, handle the further cases.",
    },
    types(
      /^exports/,
      /^(Tenant|Endpoint)(Create|Put|Update)\.(metadata|headers)(\[\])? may now be (null|NoneType)$/,
    ),
    types(
      /^exports/,
      /^EventType(Put|Update)\.(schema|description|feature_flags) may now be (null|NoneType)$/,
    ),
    types(
      /^exports/,
      /^(BrandingPut\.embed_origins|PortalOptions?Put\.disabled_\w+) may now be (null|NoneType)$/,
    ),
    types(/^exports/, /^BrandingPut\.name (may now be undefined|is now optional)$/),
    // Knex is a further member of this union, and the comparison takes it for Prisma's.
    types(/^exports \(ts\)/, /^Database\.\$queryRawUnsafe is gone$/),
  ),
  ...after(
    "0.15.0",
    {
      gain: "A type checker finds a wrong value.",
      upgradeStep:
        "Use `WebhookCreate`, check an optional field before you read it, and annotate a choice with `Literal`.",
    },
    types(/^exports \(ts\)/, /^(OptionalText|OptionalLists|WebhookCreateBody) is gone$/),
    types(/^exports \(ts\)/, /^KeyCreate\.permissions may now be undefined$/),
    types(/^exports \(py\)/, /^(Async)?Pylota\.[\w.]+\(\w+\) no longer accepts str$/),
    {
      seenIn: "program",
      call: /^basics\.ts$/,
      what: /Unused '@ts-expect-error' directive/,
      edit: { from: "  // @ts-expect-error: an endpoint needs a URL\n", to: "" },
    },
  ),
  ...after(
    "0.15.0",
    {
      gain: "A program reads a source's status without a check.",
      upgradeStep: "Add the status fields to sources that typed tests build.",
    },
    types(/^exports/, /^\w*Source\w*\.\w+ (is now required|no longer accepts undefined)$/),
  ),
  ...after(
    "0.15.0",
    { gain: "A misspelt id cannot let a repeat through.", upgradeStep: "Write `eventId`." },
    types(/^mod\.ts$/, /\.id is gone$/),
  ),
  ...after(
    "0.15.0",
    { gain: "Each model has one name.", upgradeStep: "Import the model's own name, such as `Customer`." },
    types(/^generated names/, /^\w+ is gone$/),
  ),
  ...after(
    "0.15.0",
    {
      gain: "An event that is emitted after the commit is not rolled back unseen.",
      upgradeStep: "Emit after your change and before its commit",
    },
    {
      seenIn: "program",
      call: /^client_0_15_0\.py$/,
      what: /Cannot emit the event: the connection is not in a transaction/,
      edit: { from: "        emit(db, ", to: '        db.execute("select 1")\n        emit(db, ' },
    },
  ),
  ...after(
    "0.15.0",
    {
      gain: "A job cannot drop endpoints, schemas or headers unnoticed.",
      upgradeStep:
        "Add `--yes` where a person has reviewed the change. Expect 4 as well as 3 for a difference.",
    },
    behaviour(/^types: types push types\.json/, /^it now fails: .*Cannot continue without confirmation/s),
    behaviour(
      /: types push /,
      /^stderr(\.warnings)? (lost|gained) .*(, which can break (producers|receivers)|This change is breaking: )/,
    ),
    behaviour(/: config diff webhooks\.yaml/, /^result\.exit: 3 became 4$|^stdout gained "apply asks first/),
  ),
  ...after(
    "0.15.0",
    { gain: "A copy cannot send to customers.", upgradeStep: "to your restores, staging copies and moves" },
    behaviour(/^store: (restore|store copy) /, /^(stdout|stderr\.warnings) (lost|gained) /),
  ),
];
