/** Times in the viewer's zone: conversions, forms, and whole pages. */
import assert from "node:assert/strict";
import { parseInputTime, resolveTimeFields } from "../../../../routes/console/time/input.ts";
import { zoneNamed } from "../../../../routes/console/time/zone.ts";
import { withApi, world } from "../../api/support.ts";
import { seed } from "../seed.ts";
import { signedIn } from "../support.ts";

Deno.test("time zones: a field's wall clock becomes the right instant", () => {
  for (
    const [zone, typed, instant, why] of [
      ["Asia/Kolkata", "2026-10-09T12:00", "2026-10-09T06:30:00Z", "half an hour"],
      ["Asia/Kathmandu", "2026-10-09T00:10", "2026-10-08T18:25:00Z", "three quarters, the day before"],
      ["America/St_Johns", "2026-01-09T12:00", "2026-01-09T15:30:00Z", "behind UTC"],
      ["Europe/Berlin", "2026-10-24T12:00", "2026-10-24T10:00:00Z", "summer time"],
      ["Europe/Berlin", "2026-10-25T12:00", "2026-10-25T11:00:00Z", "the day of the change"],
      ["Europe/Berlin", "2026-03-29T02:30", "2026-03-29T01:30:00Z", "a skipped time"],
      ["Australia/Lord_Howe", "2026-10-04T03:00", "2026-10-03T16:00:00Z", "a change by half an hour"],
      ["Europe/Berlin", "2026-10-09T12:00Z", "2026-10-09T12:00:00Z", "its own offset wins"],
      ["Europe/Berlin", "2026-10-09", "2026-10-09T00:00:00Z", "a date, as in the API"],
    ] as const
  ) assert.deepEqual(parseInputTime(typed, zoneNamed(zone)!), { ms: Date.parse(instant) }, why);
});

Deno.test("time zones: a range in a repeated hour includes both passes", () => {
  const fields = new URLSearchParams(
    "tz=Europe/Berlin&since=2026-10-25T02:10&until=2026-10-25T02:20&after=soon",
  );
  resolveTimeFields(fields);
  assert.deepEqual(
    ["since", "until", "after"].map((name) => fields.get(name)),
    ["2026-10-25T00:10:00.000Z", "2026-10-25T01:20:00.000Z", "soon"],
  );
});

Deno.test(
  "time zones: each of several viewers at once gets their own zone, and UTC without a usable cookie",
  withApi(async (api) => {
    const { platform } = await world(api), { endpoints } = await seed(api.services);
    const base = `/console/endpoints/${endpoints.failing.id}`;
    const viewers = [["Asia/Kolkata", "17:30"], ["America/New_York", "08:00"], [
      "Mars/Olympus",
      "12:00",
    ]] as const;
    await Promise.all(viewers.map(async ([cookie, wall]) => {
      const visitor = await signedIn(api, platform), zone = zoneNamed(cookie)?.name ?? "UTC";
      visitor.cookies.set("pm_zone", cookie);
      const { text } = await visitor.get(`${base}/resend?since=2026-10-09T14:00&tz=Europe/Berlin`);
      assert.ok(text.includes(`Times are in ${zone}.`) && text.includes(`(${zone})</label>`), zone);
      assert.ok(text.includes(`value="2026-10-09T${wall}"`), "a colleague's link means the same instant");
    }));
  }),
);

Deno.test(
  "time zones: no page names UTC to a viewer elsewhere",
  withApi(async (api) => {
    const { platform } = await world(api), { acme, endpoints, events } = await seed(api.services);
    const visitor = await signedIn(api, platform), base = `/console/endpoints/${endpoints.failing.id}`;
    visitor.cookies.set("pm_zone", "Asia/Kolkata");
    for (
      const path of [
        ...["", "/endpoints", "/events", "/events?status=undelivered", "/audit"].map((rest) =>
          `/console/${acme.id}${rest}`
        ),
        ...["", "/resend", "/cancel", "/settings"].map((rest) => base + rest),
        `/console/events/${events[0]!.id}`,
      ]
    ) {
      const { status, text } = await visitor.get(path);
      assert.deepEqual([status, /.{0,60}\bUTC\b/.exec(text)?.[0]], [200, undefined], path);
    }
    assert.match((await visitor.get(base)).text, /\b08:30\b/, "failing since 03:00 UTC");
  }),
);
