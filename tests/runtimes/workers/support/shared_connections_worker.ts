/** The limited Worker on a platform where all objects together may wait for only six responses. */
export { default, Engine, Sender } from "./limited_worker.ts";

const OPEN_REQUESTS = 6, POLL_MS = 20;
const fetchOfObject = globalThis.fetch;
let open = 0;

globalThis.fetch = async (request, init) => {
  // One object cannot wake another, so each polls.
  while (open === OPEN_REQUESTS) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  open++;
  return await fetchOfObject(request, init).finally(() => open--);
};
