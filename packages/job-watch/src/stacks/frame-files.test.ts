import { expect, it } from "vitest";
import { withShortFiles } from "./frame-files.ts";

const packageFiles = ["/src/megatron/__init__.py", "/src/megatron/core/__init__.py", "lib/__init__.py"];

it.each([
  ["/opt/conda/lib/python3.12/site-packages/torch/distributed/c10d.py", "torch/distributed/c10d.py"],
  ["/usr/lib/python3.11/concurrent/futures/_base.py", "concurrent/futures/_base.py"],
  ["/src/megatron/core/model.py", "megatron/core/model.py"],
  ["/home/ada/train.py", "train.py"],
  ["/train.py", "train.py"],
  ["lib/model.py", "lib/model.py"],
  ["<string>", "<string>"],
])("%s is shown as %s", async (file, short) => {
  const frames = [{ function: "f", file, line: 1 }];
  const [frame] = await withShortFiles(frames, async (path) => packageFiles.includes(path));
  expect(frame?.file).toBe(short);
});

it("limits the lookups that a job can cause", async () => {
  let count = 0;
  await withShortFiles([{ function: "f", file: "/a".repeat(500), line: 1 }], async () => ++count > 0);
  expect(count).toBe(64);
});
