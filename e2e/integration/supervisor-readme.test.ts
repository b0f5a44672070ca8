import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { type Program, startCommand, waitFor } from "../harness/cluster/program.ts";

function firstBlock(path: string, language: string): string {
  const page = readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
  return new RegExp(`^\`{3}${language}\n(.*?)^\`{3}$`, "ms").exec(page)?.[1] ?? "";
}
const example = firstBlock("packages/daemon-supervisor/README.md", "js");
const yaml = firstBlock("docs/reference/daemons.md", "yaml");

// Within this package, so that the example finds the supervisor as an installed one would.
const folder = mkdtempSync(fileURLToPath(new URL("../readme-", import.meta.url)));
let port = 0;

beforeAll(async () => {
  port = await freePort();
  writeFileSync(
    join(folder, "api.js"),
    `import { createServer } from "node:http";
     createServer((_, answer) => answer.end("ok")).listen(${port}, "127.0.0.1");`,
  );
  writeFileSync(
    join(folder, "worker.js"),
    `fetch("http://127.0.0.1:${port}/").then((answer) => console.log("worker got", answer.status));
     setInterval(() => {}, 1000);`,
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs the README's code as it stands, but for the port and with the programs beside it. */
function run(name: string, code: string): Program {
  const file = join(folder, name);
  writeFileSync(
    file,
    code
      .replaceAll("8000", String(port))
      .replaceAll('"daemons.yaml"', JSON.stringify(join(folder, "daemons.yaml"))),
  );
  return startCommand("/bin/sh", ["-c", `cd "${folder}" && exec "${process.execPath}" "${file}"`], {
    PATH: `${process.execPath.replace(/\/node$/, "")}:${process.env.PATH}`,
  });
}

describe("the README of the daemon supervisor", () => {
  it("has an example of at most ten lines that supervises two programs, in order", async () => {
    expect(example.trim().split("\n").length).toBeLessThanOrEqual(10);
    const program = run("first.mjs", example);
    const seen = (text: RegExp): Promise<true> =>
      waitFor(String(text), async () => (text.test(program.output()) ? true : null), program.output);
    await seen(/DAEMON_STARTED[\s\S]*worker/);
    const output = program.output();
    expect(output.indexOf("api")).toBeLessThan(output.indexOf("worker"));
    expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe("ok");
    expect(await program.kill("SIGTERM")).toBe(0);
    await expect(fetch(`http://127.0.0.1:${port}/`)).rejects.toThrow();
  });

  it("runs the file of docs/reference/daemons.md with the same manager", async () => {
    writeFileSync(join(folder, "daemons.yaml"), yaml.replaceAll("8000", String(port)));
    const loader = example
      .replace("readDefinitions }", "loadDaemonsFile }")
      .replace(/const \{ definitions \}.*?^\}\);/ms, 'const definitions = loadDaemonsFile("daemons.yaml");');
    expect(loader).not.toContain("readDefinitions");
    const program = run("second.mjs", loader);
    await waitFor(
      "the worker",
      async () => (/DAEMON_STARTED[\s\S]*worker/.test(program.output()) ? true : null),
      program.output,
    );
    expect(await program.kill("SIGTERM")).toBe(0);
  });
});
