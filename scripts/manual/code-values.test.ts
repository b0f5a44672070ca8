import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { constantsIn, withCodeValues } from "./code-values.ts";

it.each([
  ["5 minutes", "quietSeconds", 600, "10 minutes"],
  ["2 minutes", "quietMs", 60_000, "1 minute"],
  ["1 hour", "timeouts.replyMs", 7_200_000, "2 hours"],
  ["a 5-minute", "delaySeconds.critical", 600, "a 10-minute"],
  ["1 s", "pollMs", 1500, "1.5 s"],
  ["1 ms", "pollSeconds", 0.1, "100 ms"],
  ["1 ms", "graceMsPerMember", 1.5, "1.5 ms"],
  ["1 day", "WARNING_DAYS", 30, "30 days"],
  ["1 KiB", "maxBytesPerFile", 65_536, "64 KiB"],
  ["1 GiB", "budgetMiB", 2048, "2 GiB"],
  ["5%", "drainedShare", 0.07, "7%"],
  ["5%", "limitPercent", 7, "7%"],
  ["20", "maxItems", 20_000, "20,000"],
  ["8790", "port", 8791, "8791"],
  ["3", "retentionDays", 14, "14"],
])("rewrites %s from %s = %d as %s", (written, name, value, expected) => {
  const page = (text: string): string => `| Limit | ${text}<!--limits#${name}-->, then 2 s |`;
  expect(withCodeValues(page(written), new Map([[`limits#${name}`, value]]))).toBe(page(expected));
});

it.each(["ten<!--a#b-->", "10 nodes<!--a#b-->", "10 <!--a#b-->"])("rejects %s", (text) => {
  expect(() => withCodeValues(text, new Map([["a#b", 1]]))).toThrow("Invalid marker a#b");
});

it("ignores other comments", () => {
  expect(constantsIn("<!-- Do not edit. --> 1 s<!--core/a#b.c-->")).toEqual(["core/a#b.c"]);
});

it("reads a private constant from the source, and rejects a name that does not exist", () => {
  // Vitest has its own module loader, so this needs a plain Node.js process.
  const script = `
    const { withSourceValues } = await import(${JSON.stringify(`${import.meta.dirname}/source-constants.ts`)});
    for (const name of ["text-search#maxResults", "text-search#gone", "text-search#stopWords", "index#a"])
      console.log(await withSourceValues("1<!--" + name + "-->").catch((error) => error.message));`;
  const output = execFileSync(process.execPath, ["--input-type=module", "-e", script], { encoding: "utf8" });
  expect(output.trim().split("\n")).toEqual([
    "15<!--text-search#maxResults-->",
    expect.stringContaining("failed to read gone"),
    expect.stringContaining("expected a number"),
    expect.stringContaining("expected one source file"),
  ]);
});
