/** A server in a process that may open few files. Prints its port. */
import { serve } from "./server.ts";

const served = await serve(() => Promise.resolve(new Response("well")));
console.log(String(served.port));
