import type { Alert } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { alert } from "../notification.test.kit.ts";
import { Leader } from "./leader.test.kit.ts";
import { throughMembers } from "./shared-faults.ts";

const incident = (id: string, subject: string = `port_down:mlx5_4/1@rack=${id}`): Alert => ({
  ...port(id),
  node: null,
  kind: "shared_fault",
  subject,
  summary: "9 of 18 nodes",
});
const port = (id: string, explainedBy: string | null = null): Alert => ({
  ...alert(id),
  id,
  node: id,
  kind: "port_down",
  explainedBy,
});
const hang: Alert = { ...port("hang"), node: null, kind: "job_stuck", subject: "job:slurm:7" };

it.each(["warning", "critical"] as const)(
  "a %s incident continues the notification of its first members, and names one that stays faulty",
  (severity) => {
    const leader = new Leader();
    leader.rules = { ...leader.rules, remindSeconds: 400 };
    leader.fire({ ...port("a"), severity });
    leader.run(10);
    leader.fire({ ...port("b"), severity });
    leader.run(10);
    leader.fire({ ...incident("r3"), severity }, { ...port("c", "r3"), severity });
    for (const id of ["a", "b"]) leader.change(id, { explainedBy: "r3" });
    leader.run(10);
    leader.change("r3", { summary: "18 of 18 nodes" });
    leader.run(700);
    expect(leader.listed()).toEqual(["new a", "grown r3,b,a", "reminder r3,a,b"]);
    expect(leader.sent.at(-1)?.title).toContain("18 of 18 nodes");

    leader.resolve(({ id }) => id !== "b");
    leader.change("b", { explainedBy: null });
    leader.run(300);
    expect(leader.listed().slice(3)).toEqual(["grown b"]);
  },
);

it("notifies two racks separately, and groups one rack's adapters and further racks", () => {
  const leader = new Leader();
  leader.fire(
    ...["r1", "r2", "r3", "r4"].map((id) => incident(id)),
    incident("also", "port_down:mlx5_5/1@rack=r1"),
  );
  leader.run(10);
  expect(leader.listed()).toEqual(["new r1,also", "new r2,r3,r4"]);
});

it("covers a job that one of its members blocks", () => {
  const sharesCause = throughMembers((_, { node }) => node === "a", [port("a", "r3"), port("b", "r4")]);
  expect(["r3", "r4"].map((id) => sharesCause(hang, incident(id)))).toEqual([true, false]);
  const leader = new Leader();
  leader.sharesCause = true;
  leader.fire(incident("r3"), port("a", "r3"));
  leader.run(10);
  leader.fire(hang);
  leader.run(100);
  expect(leader.listed()).toEqual(["new r3"]);
});
