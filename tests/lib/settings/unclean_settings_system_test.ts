/** The tasks see every `PM_*` name under their own permissions, and no command creates a misnamed store. */
import assert from "node:assert/strict";
import { readdir, writeFile } from "node:fs/promises";
import { portOf, run, spawn, spawnDeno, wordsOf } from "../../e2e/process/support/process.ts";
import { inFolder } from "../../support/folder.ts";

Deno.test("the tasks refuse a misspelt name, also behind a byte order mark in Deno's own --env-file", () =>
  inFolder(async (folder) => {
    const started = await run("start", { PM_STOER: "x", PM_STORE: `${folder}/pm.db`, PM_PORT: "0" });
    assert.equal(started.code, 1);
    assert.match(started.stderr, /PM_STOER is not a variable of this service; did you mean PM_STORE\?/);
    await writeFile(`${folder}/.env`, "\uFEFFPM_LOGS=off\r\n");
    const [command, ...words] = wordsOf("pylota-webhooks");
    await using doctor = spawnDeno([command!, `--env-file=${folder}/.env`, ...words, "doctor"], {
      PM_STORE: `${folder}/pm.db`,
    });
    assert.match((await doctor.done()).stdout, /did you mean PM_LOG\?/);
    const withFile = await run("start", { PM_STORE: `${folder}/pm.db`, PM_PORT: "0" }, [
      "--env-file",
      `${folder}/.env`,
    ]);
    assert.match(withFile.stderr, /did you mean PM_LOG\?/);
    assert.match(
      (await run("pylota-webhooks", { PM_URL: "x" }, ["endpoints", "list"])).stderr,
      /did you mean PYLOTA_URL\?/,
    );
    assert.deepEqual(await readdir(folder), [".env"]);
  }));

Deno.test("the service starts on no store while a name is unknown, or Deno's permissions could hide one", () =>
  inFolder(async (folder) => {
    const env = { PM_STORE: `${folder}/pm.db`, PM_PORT: "0" };
    const unknown = await run("start", { ...env, PM_TEAM: "x" }, [], { runtime: "deno" });
    assert.equal(unknown.code, 1);
    assert.match(unknown.stderr, /PM_TEAM is not a variable of this service/);
    const narrow = ["--allow-net", "--allow-read", "--allow-write", "--allow-env=PM_*"];
    await using hidden = spawnDeno(["run", ...narrow, "main.ts"], env);
    const { code, stderr } = await hidden.done();
    assert.equal(code, 1);
    assert.match(stderr, /do not allow listing the environment.*--ignore-env/);
    assert.deepEqual(await readdir(folder), []);
  }));

Deno.test("the start that creates the store's file logs its absolute path, and no later one", () =>
  inFolder(async (folder) => {
    for (const expected of [`${folder}/pm.db`, undefined]) {
      await using service = spawn("start", { PM_STORE: `${folder}/./pm.db`, PM_PORT: "0" });
      await portOf(service);
      const { stdout } = await service.end("SIGTERM");
      assert.equal(/"new_store_file":"([^"]*)"/.exec(stdout)?.[1], expected);
    }
  }));

Deno.test("a command refuses a misread store, path or key by its cause, creates nothing and shows no password", () =>
  inFolder(async (folder) => {
    const url = "postgress://app:hunter2@127.0.0.1/hooks", file = `${folder}/pm.db`;
    const table: [args: string[], cause: RegExp][] = [
      [["store", "copy", "--from", file, "--to", url], /--to has the unknown scheme/],
      [["restore", file, "--to", `${folder}/$DATA/pm.db`], /--to has a variable that was not expanded/],
      [["backup", url], /FILE has the unknown scheme/],
      [["store", "copy", url], /takes no argument/],
      [["endpoints", "list"], /PYLOTA_KEY has a # comment/],
    ];
    for (const [args, cause] of table) {
      const { code, stderr } = await run("pylota-webhooks", {
        PM_STORE: file,
        PYLOTA_KEY: "hunter2 # ours\r",
      }, args);
      assert.notEqual(code, 0);
      assert.match(stderr, cause);
      assert.doesNotMatch(stderr, /hunter2/);
    }
    assert.deepEqual(await readdir(folder), []);
  }));
