import { tmpdir } from "node:os";
import { expect, it } from "vitest";
import { orProblem, readKernelFile, readWaitingFile } from "./kernel-file.ts";
import { ProbeError } from "./probe-error.ts";

const { signal } = new AbortController();

it("a value that a device does not have is no failure", async () => {
  // The loopback interface has no speed, which sysfs answers with "Invalid argument".
  const refused = "/sys/class/net/lo/speed";
  expect([await readKernelFile(refused, signal), await readWaitingFile(refused, signal)]).toEqual([
    null,
    null,
  ]);
});

it("a file that cannot be read gives its problem in place of a text", async () => {
  expect(await orProblem(readKernelFile(tmpdir(), signal))).toBeInstanceOf(ProbeError);
  expect(await orProblem(readKernelFile("/nowhere", signal))).toBeNull();
  await expect(orProblem(readKernelFile("/nowhere", AbortSignal.abort(new Error("over"))))).rejects.toThrow(
    "over",
  );
});
