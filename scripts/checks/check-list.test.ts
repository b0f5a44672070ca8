import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { checkList } from "./check-list.ts";

it("keeps the order of the list, adds a new check at its end and drops one that is gone", () => {
  const root = mkdtempSync(join(tmpdir(), "check-list-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const check = (name: string): string => `export const ${name}: Check<Host> = {};\n`;
  const files = {
    "checks.ts": "export const checks = [\n  swapCheck,\n  goneCheck,\n  cpuCheck,\n];\n",
    "host/a-new.ts": check("newCheck"),
    "host/two.ts": check("cpuCheck") + check("swapCheck"),
    "host/two.test.ts": check("testCheck"),
  };
  for (const [name, text] of Object.entries(files)) {
    const path = join(root, "packages/probes/src", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  const { text } = checkList(root, { name: "probes", list: "checks", host: "Host", hostFile: "host.ts" });
  expect(text).toContain("= [\n  swapCheck,\n  cpuCheck,\n  newCheck,\n];");
  expect(text).toContain('import { cpuCheck, swapCheck } from "./host/two.ts";');
  expect(text).toContain('import { newCheck } from "./host/a-new.ts";');
});
