import { serve } from "@hono/node-server";
import { Hono } from "hono";
import { webhook } from "pylota/fetch";
import { handler, setUp } from "./handlers.js";

const app = new Hono();
app.post("/hook", webhook(process.env.PYLOTA_SECRET, handler()));
app.onError((error, c) => c.json({}, error.isHandled ? 200 : error.status ?? 500));
app.use("/parsed", (c, next) => c.req.json().then(next));
app.post("/:route", (c) => webhook(...setUp(c.req.param("route"), c))(c));
serve(
  { fetch: app.fetch, hostname: "127.0.0.1", port: Number(process.env.PORT) },
  () => console.log("Ready"),
);
