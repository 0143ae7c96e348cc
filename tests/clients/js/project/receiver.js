import express from "express";
import { webhook } from "pylota/express";

const app = express();
app.post(
  "/hook",
  webhook(
    process.env.PYLOTA_SECRET,
    (event) => console.log(event.id, event.type, JSON.stringify(event.data)),
  ),
);
app.use(express.json());
app.listen(Number(process.argv[2]), "127.0.0.1", () => console.log("listening"));
