import { RingRiftError } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { withLogFile } from "./log-file-hint.ts";

it("an agent that does not answer leaves its daemons' output in a file, which the error names", () => {
  const error = new RingRiftError("No answer.", { code: "SERVER_UNREACHABLE", nextStep: "Look." });
  expect(withLogFile(error, "trainer")).toMatchObject({
    message: "No answer.",
    nextStep: expect.stringContaining("node-agent/NODE/supervisor/daemons/trainer/log"),
  });
  const other = new RingRiftError("No daemon matches x.", { code: "DAEMON_UNKNOWN" });
  expect(withLogFile(other, "x")).toBe(other);
});
