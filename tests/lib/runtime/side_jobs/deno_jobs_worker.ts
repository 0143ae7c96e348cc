import { serveSideWork } from "../../../../runtimes/deno/threads/serve_side_work.ts";
import { all } from "./jobs.ts";

serveSideWork(all);
