import { Pylota } from "pylota";

// The build evaluates this line, and has neither variable.
const client = new Pylota(process.env.PYLOTA_KEY, { url: process.env.PYLOTA_URL });

export async function POST() {
  const { url } = await client.portal("acme");
  return new Response(url);
}
