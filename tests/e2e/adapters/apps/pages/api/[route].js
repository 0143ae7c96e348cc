import { webhook } from "pylota/express";
import { setUp } from "../../handlers.js";

export const config = { api: { bodyParser: false } };
export default (request, response) => webhook(...setUp(request.query.route, response))(request, response);
