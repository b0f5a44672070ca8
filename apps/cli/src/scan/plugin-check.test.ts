import type { StatusDocument } from "@ringrift/protocol";
import type { StatusNode } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { fault, node, statusOf } from "../status.test.kit.ts";
import { checkCluster, checkNode, pluginJson, pluginLine, scanExitCode } from "./plugin-check.ts";

const withHeadline = (
  severity: StatusDocument["headline"]["severity"],
  fields: Partial<StatusDocument> = {},
): StatusDocument =>
  statusOf({
    headline: { severity, title: "", text: "1 of 2 nodes needs attention. gpu-1: a lost | GPU. Reboot it." },
    ...fields,
  });

describe("the monitoring plugin convention", () => {
  it.each([
    ["ok", 0],
    ["warning", 1],
    ["critical", 2],
    ["unknown", 3],
  ] as const)("maps a headline that is %s to its exit code, whatever the score is", (severity, exitCode) => {
    expect(checkCluster(withHeadline(severity)).exitCode).toBe(exitCode);
  });

  it("begins with who needs a person, why and what to do", () => {
    const answer = checkCluster(withHeadline("critical"));
    expect(pluginLine(answer)).toMatch(
      /^CLUSTER CRITICAL - 1 of 2 nodes needs attention\. gpu-1: a lost \/ GPU\. Reboot it\. Score 88; built-in election, .* \| /,
    );
    expect(pluginJson(answer)).toMatchObject({ schema: "ringrift.check/1", state: "CRITICAL", exitCode: 2 });
  });

  it("writes one line whose text holds no second separator, and U for an unknown score", () => {
    const line = pluginLine(checkCluster(withHeadline("unknown", { score: null })));
    expect(line.split("|")).toHaveLength(2);
    expect(line).toContain("score=U;");
    expect(line).not.toContain("\n");
  });

  it("counts retired nodes apart, and calls one of them OK", () => {
    const nodes = [node("gpu-1", { state: "retired", retired: { reason: "sent back", at: 1 } })];
    const document = statusOf({ nodes });
    expect(checkCluster(document).perfdata).toContain(" retired=1 ");
    expect(checkNode(document, "gpu-1")).toMatchObject({ exitCode: 0 });
  });

  const exitCodeOf = (fields: Partial<StatusNode>) =>
    checkNode(statusOf({ nodes: [node("gpu-1", fields)] }), "gpu-1");

  it.each([
    ["healthy", 0, "is healthy"],
    ["degraded", 1, "is degraded"],
    ["unhealthy", 2, "is unhealthy"],
    ["evicted", 2, "is unhealthy"],
    ["offline", 2, "is offline"],
    ["unknown", 3, "is unknown"],
  ] as const)("gives a node that is %s the exit code %i", (state, exitCode, text) => {
    expect(exitCodeOf({ state })).toMatchObject({ exitCode, text: `gpu-1 ${text}, connection alive` });
  });

  it("gives a node with a critical fault the exit code 2 though it still takes work, and names its faults", () => {
    const faults = [fault("critical", "a stuck trainer"), fault("warning", "a warm GPU")];
    expect(exitCodeOf({ state: "degraded", faults })).toMatchObject({
      exitCode: 2,
      text: "gpu-1 is degraded, connection alive: a stuck trainer. Mend a stuck trainer. a warm GPU. Mend a warm GPU.",
    });
    expect(exitCodeOf({ state: "unknown", reasons: ["no report yet"] })?.text).toMatch(/: no report yet$/);
  });

  it("is OK during a drill", () => {
    const drill = { ...fault("critical", "DRILL: a lost GPU"), kind: "drill" };
    expect(exitCodeOf({ state: "healthy", faults: [drill] })?.exitCode).toBe(0);
  });

  it("has no answer for a node that is not known", () => {
    expect(checkNode(statusOf(), "gpu-9")).toBeNull();
  });

  it("never reads a scan without any check, or with one that could not tell, as OK", () => {
    expect(scanExitCode([])).toBe(3);
    expect(scanExitCode(["healthy", "unknown"])).toBe(3);
    expect(scanExitCode(["unknown", "degraded"])).toBe(1);
    expect(scanExitCode(["degraded", "unhealthy"])).toBe(2);
    expect(scanExitCode(["healthy", "not_applicable"])).toBe(0);
  });
});
