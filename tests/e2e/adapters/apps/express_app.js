import { readFile } from "node:fs/promises";
import express from "express";
import { webhook } from "pylota/express";
import { handler, setUp } from "./handlers.js";

const app = express(), receive = webhook(process.env.PYLOTA_SECRET, handler());
app.post("/hook", receive, (_request, response) => response.send("a later handler"));
app.post("/hook", (_request, response) => response.send("a later route"));
app.post("/raw", express.raw({ type: "*/*" }), receive);
app.post("/parsed", express.json(), receive);
app.post("/:route", (req, res, next) => webhook(...setUp(req.params.route, res, next))(req, res, next));
// It forgets the status.
app.use((error, _request, response, next) => error.isHandled ? response.json({}) : next(error));
if (process.argv[2] === "async") {
  app.use(async (error, _request, response, _next) => {
    const page = await readFile("package.json"); // takes several turns of the event loop
    response.status(error.status >= 400 ? error.status : 500).send(page);
  });
}
app.listen(process.env.PORT, "127.0.0.1", () => console.log("Ready"));
