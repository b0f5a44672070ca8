import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "rolldown";
import { afterAll, expect, it } from "vitest";
import { todaysPrograms } from "../harness/cluster/program.ts";

const folder = mkdtempSync(join(tmpdir(), "ringrift-bundle-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it("history works in a program of one file that has the text of the thread within it", async () => {
  const history = fileURLToPath(new URL("../../packages/history/src/index.ts", import.meta.url));
  const program = join(folder, "program");
  const source = join(folder, "source.js");
  writeFileSync(
    source,
    `import { readFileSync } from "node:fs";
    import { createSqliteStore } from ${JSON.stringify(history)};
    const workerSource = readFileSync("asset", "utf8");
    const store = createSqliteStore({ path: "history.db", workerSource, onProblem: (problem) => console.log(problem) });
    store.append([{ seq: 5, emitter: "a", start: 1, number: 1, time: 1, epoch: null, name: "X", data: {} }], [{ emitter: "a", start: 1, upTo: 1 }]);
    console.log((await store.ofStart("a", 1, 0, 9)).length, "stored");
    await store.close();`,
  );
  await build({
    input: source,
    platform: "node",
    output: { file: join(program, "program.js"), codeSplitting: false },
  });
  copyFileSync(join(todaysPrograms, "sqlite-worker.js"), join(folder, "asset"));
  expect(readdirSync(program).sort()).toEqual(["program.js"]);
  const output = execFileSync(process.execPath, [join(program, "program.js")], {
    cwd: folder,
    encoding: "utf8",
  });
  expect(output).toBe("1 stored\n");
});
