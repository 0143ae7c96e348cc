/** `deno task pictures` writes the diagrams, and the pictures of console and portal, in `docs/images/`. It needs Chromium. */
import type { Locator, Page } from "playwright-core";
import { HAS_CHROMIUM, launch, signIn } from "../tests/routes/console/browser/chromium.ts";
import { applicationPage } from "./pictures/application.ts";
import { DIAGRAM_WIDTH_PX, DIAGRAMS } from "./pictures/diagrams.ts";
import { CUSTOMER, startScene } from "./pictures/scene.ts";

/** The pictures are part of the Worker's bundle, whose size is limited. */
const QUALITY = 0.6;

if (!HAS_CHROMIUM) {
  console.error("Cannot take pictures: Chromium is missing. Install it, or set CHROMIUM to its path.");
  Deno.exit(1);
}
await using scene = await startScene();
await using browser = await launch();
const encoder = await browser.newPage();
const page = await browser.newPage({ colorScheme: "light", reducedMotion: "reduce", timezoneId: "UTC" });

for (const [name, html] of Object.entries(DIAGRAMS)) {
  await page.setContent(html);
  await page.evaluate("document.fonts.ready");
  await save(name, DIAGRAM_WIDTH_PX, 600, page.locator("body"));
}

await signIn(page, scene.url, scene.key);
await save("console-dashboard", 1040, 712);
await page.goto(`${scene.url}/console/events/${scene.eventId}`);
await save("console-event", 1040, 482);
await page.goto(`${scene.url}/console/endpoints/${scene.endpointId}`);
await save("console-endpoint", 1240, 676);
await page.getByText("Resend…").filter({ visible: true }).first().click();
await page.getByRole("button", { name: /^Resend \d+ events/ }).waitFor();
await save("console-resend", 1240, 676, page.getByRole("dialog"));

const portalLink = async (): Promise<string> => (await scene.hooks.portal(CUSTOMER, { mode: "manage" })).url;
await using application = Deno.serve(
  { hostname: "127.0.0.1", port: 0, onListen() {} },
  async () => new Response(applicationPage(await portalLink()), { headers: { "content-type": "text/html" } }),
);
const origin = `http://127.0.0.1:${application.addr.port}`;
await scene.hooks.branding.put({ name: "Acme Shop", color: "#0f766e", embed_origins: [origin] });
await page.goto(await portalLink());
await page.getByRole("button").first().click();
await page.getByText("Data warehouse").waitFor();
await save("portal-endpoints", 900, 482);
await page.getByRole("link", { name: /(Add|New) endpoint/ }).click();
await page.locator("[name=url]").fill("https://crm.example.com/webhooks");
await save("portal-new-endpoint", 760, 748);
await page.goto(origin);
await page.frameLocator("iframe").getByText("Data warehouse").waitFor();
await save("portal-embedded", 1080, 452);

async function save(name: string, width: number, height: number, part: Page | Locator = page): Promise<void> {
  await page.setViewportSize({ width, height });
  const png = await part.screenshot();
  const webp = await toWebp(encoder, new Uint8Array(png)), file = `docs/images/${name}.webp`;
  await Deno.writeFile(new URL(`../${file}`, import.meta.url), webp);
  console.log(`${file}: ${webp.length} bytes`);
}

/** Chromium has a WebP encoder, so the project needs none. */
async function toWebp(blank: Page, png: Uint8Array): Promise<Uint8Array> {
  return Uint8Array.fromBase64(
    await blank.evaluate<string>(`(async () => {
    const picture = new Image();
    picture.src = "data:image/png;base64,${png.toBase64()}";
    await picture.decode();
    const canvas = document.createElement("canvas");
    [canvas.width, canvas.height] = [picture.width, picture.height];
    canvas.getContext("2d").drawImage(picture, 0, 0);
    return canvas.toDataURL("image/webp", ${QUALITY}).split(",")[1];
  })()`),
  );
}
