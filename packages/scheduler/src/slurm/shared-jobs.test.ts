import { expect, it, onTestFinished, vi } from "vitest";
import { CommandFailure } from "./command-output.ts";
import { Controller } from "./controller.test.kit.ts";

const query = { job: "7", topic: "end" };

it("serves all nodes of a job from one query, for 5 s", async () => {
  const controller = new Controller();
  controller.start(7);
  const replies = await Promise.all(Array.from({ length: 128 }, () => controller.slurm.queryJob(query)));
  expect(replies).toEqual(Array(128).fill(["RUNNING"]));
  controller.start(7, { state: "FAILED" });
  controller.now += 4;
  await controller.slurm.queryJob(query);
  expect(controller.takeQueries()).toEqual(["row 7"]);
  controller.now += 1;
  expect(await controller.slurm.queryJob(query)).toEqual(["FAILED"]);
});

it.each([
  ["none", []],
  ["jobs", "unavailable"],
])("with PrivateData=%s, an unlisted job is %j", async (privateData, reply) => {
  const getuid = vi.spyOn(process, "getuid").mockReturnValue(990);
  onTestFinished(() => getuid.mockRestore());
  const controller = new Controller();
  controller.config = `PrivateData = ${privateData}`;
  expect(await controller.slurm.queryJob(query)).toEqual(reply);
});

it("leaves an unknown topic and a failed query to the agent", async () => {
  const controller = new Controller();
  controller.start(7);
  expect(await controller.slurm.queryJob({ job: "7", topic: "toString" })).toBe("unavailable");
  controller.onQuery = () => Promise.reject(new CommandFailure("Unable to contact slurm controller"));
  expect(await controller.slurm.queryJob(query)).toBe("unavailable");
});

it("is busy if its query times out", async () => {
  const controller = new Controller();
  controller.onQuery = () => Promise.reject(new CommandFailure("Socket timed out on send/recv operation"));
  expect(await controller.slurm.queryJob(query)).toBe("busy");
});

it("is busy while 32 queries are pending, and only then", async () => {
  const { slurm } = new Controller();
  const replies = await Promise.all(
    Array.from({ length: 33 }, (_, index) => slurm.queryJob({ ...query, job: `${index + 1}` })),
  );
  expect(replies.indexOf("busy")).toBe(32);
  expect(await slurm.queryJob({ ...query, job: "33" })).toEqual([]);
});
