import { serveSideWork } from "../../../../runtimes/node/threads/serve_side_work.ts";
import { all } from "./jobs.ts";

serveSideWork(all);
