import { webhook } from "pylota/express";
import { handler } from "../../handlers.js";

export const config = { api: { bodyParser: false } };
export default webhook(process.env.PYLOTA_SECRET, handler());
