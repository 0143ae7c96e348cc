// The image's health check: exit code 0 when /ready responds 200. The image has no curl.
import { get } from "node:http";
import process from "node:process";

const { PM_HOST, PM_PORT } = process.env;
const host = !PM_HOST || PM_HOST === "0.0.0.0" || PM_HOST === "::" ? "127.0.0.1" : PM_HOST;

get({ host, port: PM_PORT || 8000, path: "/ready", agent: false }, (response) => {
  process.exitCode = response.statusCode === 200 ? 0 : 1;
  response.pipe(process.stdout); // `docker inspect` shows it
}).on("error", (error) => {
  console.error(error.message);
  process.exitCode = 1;
});
