import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";

const module = new URL("confirmation.ts", import.meta.url).href;
const program = `const { confirmWarnings } = await import("${module}");
await confirmWarnings(["a fault is open"], "Undrain").then(() => console.log("proceeded"), () => console.log("declined"));`;

it.each([
  ["| cat", "declined"],
  ["</dev/null", "proceeded"],
])("on a terminal with `%s`, the answer no has the result: %s", (redirection, result) => {
  const command = `"$NODE" --input-type=module -e "$PROGRAM" ${redirection}`;
  const { stdout } = spawnSync("script", ["-qc", command, "/dev/null"], {
    env: { PATH: process.env.PATH, NODE: process.execPath, PROGRAM: program },
    input: "n\n",
    encoding: "utf8",
  });
  expect(stdout).toContain(result);
});
