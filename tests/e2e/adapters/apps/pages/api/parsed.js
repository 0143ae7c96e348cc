import { webhook } from "pylota/express";
import { handler } from "../../handlers.js";

export default webhook(process.env.PYLOTA_SECRET, handler());
