import { expect, it } from "vitest";
import { namedAction } from "./named-action.ts";

const action = "Run `nvidia-smi -q -i BUS_ID`, or `ringrift accept NODE`.";

it("the commands of an action name the node and the GPU", () => {
  expect(namedAction(action, "gpu-7", "gpu:0000:10:00.0")).toBe(
    "Run `nvidia-smi -q -i 0000:10:00.0`, or `ringrift accept gpu-7`.",
  );
});

it("an action for several GPUs names none of them", () => {
  expect(namedAction(action, "gpu-7", "node")).toBe(
    "Run `nvidia-smi -q -i BUS_ID`, or `ringrift accept gpu-7`.",
  );
});

it("the log of a daemon is read from any host", () => {
  expect(namedAction("To start it: ringrift daemon start sync --node NODE", "gpu-7", "daemon:sync")).toBe(
    "To start it: ringrift daemon start sync --node gpu-7",
  );
  expect(
    namedAction("Read it: ringrift logs data.sync --node NODE. Then wait.", "gpu-7", "daemon:data.sync"),
  ).toBe("Read it: ringrift logs data.sync --node gpu-7. Then wait.");
});
