import { type AlertRow, createFault, type OpenFault } from "@ringrift/protocol";
import { advise, remedyOf, withNodeName } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { causeOf, joinIncidents, listConcerns, worstFaultText } from "./concerns.ts";

const now = 1_800_000_000;
const fault = (kind: Parameters<typeof createFault>[0], ageSeconds = 60): OpenFault => ({
  ...createFault(kind, "node", kind),
  ageSeconds,
});
const node = (id: string, ...faults: readonly OpenFault[]) => ({ id, role: "agent" as const, faults });
const alert = (
  id: string,
  of: string | null,
  about: OpenFault,
  fields: Partial<AlertRow> = {},
): AlertRow => ({
  ...about,
  id,
  node: of,
  state: "firing",
  since: now - about.ageSeconds,
  resolvedAt: null,
  returns: 0,
  explainedBy: null,
  acknowledged: null,
  silenced: null,
  ...fields,
});
const acknowledged = { by: "anna", reason: "new fan", at: now };

describe("the list of concerns", () => {
  it("has the worst fault of each node and all cluster faults, most urgent first", () => {
    const nodes = [node("a", fault("disk_filling")), node("b", fault("disk_filling"), fault("gpu_lost"))];
    const concerns = listConcerns({ nodes, faults: [fault("many_nodes_silent", 90)] }, []);
    expect(concerns.map(({ id, fault: { kind } }) => [id, kind])).toEqual([
      ["b", "gpu_lost"],
      [null, "many_nodes_silent"],
      ["a", "disk_filling"],
    ]);
  });

  it("applies the alert delay", () => {
    const [fresh, old] = [fault("gpu_lost", 59), fault("disk_filling", 60)];
    const listed = (...rows: readonly AlertRow[]) =>
      listConcerns({ nodes: [node("a", fresh, old)], faults: [] }, rows).map((one) => one.fault.kind);
    expect(listed()).toEqual(["disk_filling"]);
    expect(listed(alert("1", "a", fresh), alert("2", "a", old, { state: "pending" }))).toEqual(["gpu_lost"]);
  });

  it.each([
    ["firing", ["a"]],
    ["pending", []],
  ] as const)("includes a pending member of a %s incident: %j", (state, listed) => {
    const removed = fault("node_out_of_service");
    const rows = [
      alert("1", null, fault("nodes_out_of_service"), { state }),
      alert("2", "a", removed, { state: "pending", explainedBy: "1" }),
    ];
    expect(listConcerns({ nodes: [node("a", removed)], faults: [] }, rows).map(({ id }) => id)).toEqual(
      listed,
    );
  });

  it("shows a node's next fault if the worst one is handled", () => {
    const [lost, full] = [fault("gpu_lost"), fault("disk_filling")];
    const rows = [alert("1", "a", lost, { acknowledged })];
    const listed = (...faults: readonly OpenFault[]) =>
      listConcerns({ nodes: [node("a", ...faults)], faults: [] }, rows).map((one) => [
        one.fault.kind,
        one.handled?.id ?? null,
      ]);
    expect(listed(lost, full)).toEqual([["disk_filling", null]]);
    expect(listed(lost)).toEqual([["gpu_lost", "1"]]);
  });

  it("shows a fault as unhandled once it spreads beyond the handled GPUs", () => {
    const lost = { ...fault("gpu_lost"), subject: "gpu:1", parts: 3 };
    const rows = [
      alert("1", "a", { ...lost, parts: 2 }, { acknowledged, explainedBy: "2" }),
      alert("2", "a", { ...lost, subject: "gpu:0" }),
    ];
    expect(listConcerns({ nodes: [node("a", lost)], faults: [] }, rows)).toMatchObject([
      { alert: { id: "2" }, handled: null },
    ]);
  });

  it("names all lost GPUs if each has its own alert", () => {
    const lost = ["gpu:1", "gpu:2"].map((subject) => ({ ...fault("gpu_lost"), subject }));
    const rows = lost.map((one) => alert(one.subject, "a", { ...one, summary: "GPU 1 is lost" }));
    const [concern] = listConcerns({ nodes: [node("a", ...lost)], faults: [] }, rows);
    expect(concern?.fault.summary).toBe("2 GPUs are lost");
  });

  it("groups nodes that stopped together, which share their group's acknowledgement", () => {
    const down = fault("node_down");
    const together = { ...fault("nodes_down_together"), subject: "nodes:a" };
    const nodes = ["a", "b", "c"].map((id) => node(id, down));
    const rowsWith = (fields: Partial<AlertRow>) => [
      alert("0", null, together, fields),
      ...["a", "b", "c"].map((id) => alert(id, id, down, { explainedBy: "0" })),
    ];
    const concerns = listConcerns({ nodes, faults: [] }, rowsWith({}));
    expect(concerns).toHaveLength(3);
    expect(joinIncidents(concerns, now)).toMatchObject([
      { id: null, fault: { kind: "nodes_down_together", ageSeconds: 60 } },
    ]);
    const handled = listConcerns({ nodes, faults: [] }, rowsWith({ acknowledged }));
    expect(handled.map((one) => one.handled?.id)).toEqual(["0", "0", "0"]);
  });
});

describe("the same fault on several nodes", () => {
  const heat = (gpu: number, celsius: number, ageSeconds: number): OpenFault => ({
    ...createFault("gpu_overheating", `gpu:0000:0${gpu}:00.0`, `GPU ${gpu} is at ${celsius} °C`),
    ageSeconds,
  });
  const causesOf = (nodes: readonly ReturnType<typeof node>[], alerts: readonly AlertRow[] = []) =>
    joinIncidents(listConcerns({ nodes, faults: [] }, alerts), now);

  it("is one cause, with a common summary", () => {
    const nodes = [node("a", heat(1, 88, 60)), node("b", heat(2, 93, 90)), node("c", fault("gpu_lost"))];
    expect(causesOf(nodes)).toMatchObject([
      {
        id: null,
        nodes: ["a", "b"],
        fault: {
          summary: "GPU overheating",
          evidence: "b: GPU 2 is at 93 °C; a: GPU 1 is at 88 °C",
          ageSeconds: 90,
        },
      },
      { id: "c", nodes: ["c"] },
    ]);
  });

  it("names no node in its action, and is grouped although the texts name the nodes", () => {
    const down = (id: string): OpenFault => ({
      ...fault("node_down"),
      kind: "custom:gone",
      action: `Or: ringrift retire ${id}`,
    });
    expect(causesOf(["a", "b.example"].map((id) => node(id, down(id))))).toMatchObject([
      { nodes: ["a", "b.example"], fault: { action: "Or: ringrift retire NODE" } },
    ]);
  });

  it("has advice that names no GPU and no node", () => {
    const remedy = [advise.resetGpu("Reset BUS_ID on NODE."), advise.validate()];
    const reported = (id: string, gpuIndex: number) => {
      const own = createFault("gpu_needs_reset", `gpu:0000:0${gpuIndex}:00.0`, "reset", { remedy, gpuIndex });
      return node(id, { ...withNodeName(own, id), ageSeconds: 60 });
    };
    const [common, ...others] = causesOf([reported("gpu-1", 1), reported("node", 2)]).map((one) => one.fault);
    expect(others).toEqual([]);
    expect(common).toMatchObject({
      subject: "gpu:BUS_ID",
      action: "Reset BUS_ID on NODE. After the fix, test the node: `ringrift validate NODE`",
    });
    expect([common && remedyOf(common), common?.gpuIndex]).toEqual([remedy, undefined]);
  });

  it("is listed separately for nodes that need different actions", () => {
    const refused = (id: string, action: string) =>
      node(id, { ...fault("agent_refused"), action, remedy: [{ type: "task", text: action }] });
    expect(causesOf([refused("a", "Renew the key."), refused("b", "Upgrade it.")])).toHaveLength(2);
  });

  it("is listed apart from handled nodes, so that a later node is visible", () => {
    const hot = heat(1, 88, 60);
    const alerts = ["a", "b"].map((id) => alert(id, id, hot, { acknowledged }));
    const nodes = ["a", "b", "c"].map((id) => node(id, hot));
    expect(causesOf(nodes, alerts).map((one) => [one.nodes, one.alerts.length])).toEqual([
      [["c"], 0],
      [["a", "b"], 2],
    ]);
  });
});

it("a drill is not listed, and hides no real fault", () => {
  const nodes = [node("a", fault("drill", 900)), node("b", fault("drill", 900), fault("swap_low"))];
  expect(listConcerns({ nodes, faults: [] }, []).map(({ id, fault: { kind } }) => [id, kind])).toEqual([
    ["b", "swap_low"],
  ]);
});

it("a summary names a node's worst fault, and counts the others", () => {
  const [lost, full] = [fault("gpu_lost"), fault("disk_filling")];
  expect([[], [lost], [lost, full, fault("drill")]].map(worstFaultText)).toEqual([
    "",
    "gpu_lost",
    "gpu_lost and 1 more",
  ]);
});

it("lists a shared incident despite acknowledged members, and a member's own fault beside it", () => {
  const [port, disk] = [fault("port_down", 900), fault("disk_full")];
  const members = ["a", "b", "c"].map((id) => alert(id, id, port, { explainedBy: "0", acknowledged }));
  const nodes = [node("a", port, disk), node("b", port), node("c", port)];
  const concerns = listConcerns({ nodes, faults: [] }, [alert("0", null, fault("shared_fault")), ...members]);
  const open = joinIncidents(concerns, now).filter(({ handled }) => handled === null);
  expect(open.map((cause) => cause.fault.kind).sort()).toEqual(["disk_full", "shared_fault"]);
});

describe("the cause of a fault", () => {
  const reset = createFault("gpu_needs_reset", "gpu:0000:01:00.0", "text", { xid: 48 });
  const port = createFault("port_down", "port:mlx5_0", "text");

  it.each([
    ["its GPU and wording", { ...reset, subject: "gpu:0000:02:00.0", summary: "other text" }],
    [
      "the version of its agent",
      {
        ...reset,
        xid: undefined,
        summary: "GPU 1 failed (Xid 48)",
        action: "Drain the node, then reset it.",
      },
    ],
  ])("does not depend on %s", (_, other) => {
    expect(causeOf(other)).toBe(causeOf(reset));
  });

  it.each([
    ["Xid", reset, { ...reset, xid: 119 }],
    ["remedy", reset, { ...reset, remedy: [advise.drain(), advise.reboot()] }],
    ["port", port, { ...port, subject: "port:mlx5_1" }],
  ])("depends on its %s", (_, one, other) => {
    expect(causeOf(one)).not.toBe(causeOf(other));
  });
});

it("counts a node once if a rule fires for several of its GPUs", () => {
  const concerns = ["gpu:0", "gpu:1"].flatMap((subject) =>
    listConcerns(
      { nodes: [node("a", { ...fault("gpu_error"), kind: "custom:warm", subject })], faults: [] },
      [],
    ),
  );
  expect(joinIncidents(concerns, now)).toMatchObject([{ id: "a", nodes: ["a"] }]);
});
