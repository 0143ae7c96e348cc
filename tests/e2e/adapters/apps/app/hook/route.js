import { webhook } from "pylota/fetch";
import { handler } from "../../handlers.js";

export const POST = webhook(process.env.PYLOTA_SECRET, handler());
