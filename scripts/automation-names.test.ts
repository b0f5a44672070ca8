import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createProgram } from "../apps/cli/src/run-command.ts";

const root = join(import.meta.dirname, "..");
/** The names are automatic drain, automatic repair and automatic job restart. */
const oldName =
  /remediat\w*|self-healing|\bauto-?(?:drain|repair|restart|requeue|recover)\w*|\bautomat(?:ic|ed) (?:recover|requeue|restart|reboot)\w*|\b(?:recovery|requeue) polic\w*/gi;

function helpTexts(command: ReturnType<typeof createProgram>): string[] {
  return [command.helpInformation(), ...command.commands.flatMap(helpTexts)];
}

it("the help uses no former name of an automation", () => {
  const help = helpTexts(createProgram(["--all"])).join(" ");
  expect(help.replace(/\s+/g, " ").match(oldName)).toBeNull();
});

it("the manual and the deployment files use no former name of an automation", () => {
  const files = globSync(["README.md", "docs/**/*.md", "deploy/**/*.{md,yml,yaml}"], { cwd: root });
  expect(files.length).toBeGreaterThan(50);
  const found = files.flatMap((file) =>
    [...new Set(readFileSync(join(root, file), "utf8").match(oldName))].map((name) => `${file}: ${name}`),
  );
  expect(found).toEqual([]);
});
