import { expect, it } from "vitest";
import { createProgram } from "./run-command.ts";

function output(...args: string[]): string {
  let text = "";
  const write = (part: string): void => {
    text += part;
  };
  const program = createProgram(args).configureOutput({ writeOut: write, writeErr: write });
  expect(() => program.parse(args, { from: "user" })).toThrow();
  return text;
}

const listed = (help: string): string[] => help.match(/(?<=^ {2})[a-z][\w-]*/gm) ?? [];

it.each(["--help", "-h", "help", ""])("`ringrift %s` fits on one screen with the prompt", (arg) => {
  const help = output(...(arg === "" ? [] : [arg]));
  const lines = help.trimEnd().split("\n");
  expect(lines.length).toBeLessThan(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(listed(help)).toEqual(expect.arrayContaining(["demo", "up", "manual", "status", "usage"]));
  expect(lines.at(-1)).toMatch(/ringrift help --all$/);
});

it.each(["help --all", "--help --all", "--all -h"])("`ringrift %s` lists everything", (args) => {
  const help = output(...args.split(" "));
  const program = createProgram();
  const commands = program.createHelp().visibleCommands(program);
  expect(commands.length).toBeGreaterThan(50);
  expect(listed(help)).toEqual(expect.arrayContaining(commands.map((command) => command.name())));
  expect(help).toMatch(/--token-file.*Value formats:.*Examples:/s);
});

it("suggests a command that the short help omits", () => {
  expect(output("retrie")).toContain("Did you mean retire?");
});
