import { expect, it } from "vitest";
import { createTextReader } from "./text-reader.ts";

it("leaves out what a program quotes of the kernel below its own line, and no line of the kernel after it", () => {
  const texts = ["Dec 23 10:00:00 gpu-1 app[7]: it failed with", "  NVRM: Xid 1", "NVRM: Xid 2"];
  const now = { wall: new Date(2026, 11, 23, 10).getTime() / 1000, monotonic: 1e6 };
  const lines = createTextReader(false).read(texts, now, now.wall);
  expect(lines.slice(1)).toEqual([{ index: 2, at: null, message: "NVRM: Xid 2" }]);
});
