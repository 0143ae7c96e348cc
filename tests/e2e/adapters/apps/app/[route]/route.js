import { webhook } from "pylota/fetch";
import { setUp } from "../../handlers.js";

export async function POST(request, { params }) {
  const { route } = await params;
  if (route === "parsed") await request.json();
  return webhook(...setUp(route))(request);
}
