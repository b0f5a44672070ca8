import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseFinishedJob } from "./finished-job.ts";

it("parses a failed job, without its script's arguments", () => {
  expect(parseFinishedJob("1800000000|1-02:03:04|17|FAILED|ada|gpu-[1-2]|/home/ada/a.sh --lr 3\n")).toEqual({
    ...{ id: "17", user: "ada", script: "/home/ada/a.sh", nodes: ["gpu-1", "gpu-2"] },
    ...{ startedAt: 1_800_000_000 - 93_784, endedAt: 1_800_000_000, hasFailed: true },
  });
});

it.each(["CANCELLED", "TIMEOUT", "PREEMPTED", "OUT_OF_MEMORY", "NODE_FAIL", "COMPLETING"])(
  "ignores a job in the state %s",
  (state) => expect(parseFinishedJob(`1800000000|0:01|17|${state}|ada|gpu-1|a.sh\n`)).toBeNull(),
);

it("ignores a job that never had a node", () => {
  expect(parseFinishedJob("1800000000|0:00|17|FAILED|ada||a.sh\n")).toBeNull();
});

it("lets no command change another field, and accepts any input", async () => {
  const forged = fc.constantFrom("|", "\n", " ", "1|0:01|9|FAILED|eve|gpu-9|x", "[", "x".repeat(400));
  const command = fc.array(fc.oneof(forged, fc.string({ unit: "binary" }))).map((parts) => parts.join(""));
  const property = fc.property(command, fc.nat(3599), (text, seconds) => {
    const time = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
    const job = parseFinishedJob(`5000|${time}|17|COMPLETED|ada|gpu-1|${text}\n`);
    expect(job).toMatchObject({ id: "17", user: "ada", nodes: ["gpu-1"], hasFailed: false });
    expect(job?.startedAt).toBe(5000 - seconds);
    expect(job?.script).toMatch(/^\S{0,300}$/);
    for (const damaged of [text, `5000|0:01|17|FAILED|${text}`]) parseFinishedJob(damaged);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
