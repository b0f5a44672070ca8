import type { VerdictMemberFrame } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { MemberTable } from "./member-table.ts";

it("a server that only others have seen has its node id from the first event on", () => {
  const memberTable = new MemberTable("v1", ["v1", "v2", "v3"], 1_000, 0);
  memberTable.hearObservations(
    "v2",
    [
      {
        member: "v3",
        role: "server",
        incarnation: { boot: 1, counter: 0 },
        homes: ["v1", "v2"],
        state: "alive",
        reason: "heard",
        heardMsAgo: 5,
        closedMsAgo: null,
        programVersion: "1.2.3",
        nodeId: "server-3",
      },
    ],
    10,
  );
  const views = memberTable.takeChangedVerdicts().map((member) => memberTable.view(member, 10));
  expect(views).toMatchObject([{ id: "server-3", link: "alive", version: "1.2.3" }]);
});

it("the list of a leader of a newer generation counts though its term is lower, and the old leader's no more", () => {
  const memberTable = new MemberTable("v1", ["v1", "v2", "v3"], 1_000, 0);
  const agent = (state: VerdictMemberFrame["state"]): VerdictMemberFrame => ({
    member: "gpu-1",
    role: "agent",
    incarnation: { boot: 1, counter: 0 },
    state,
    reason: "heard",
    accusers: [],
  });
  const states = (): unknown[] => memberTable.takeChangedVerdicts().map(({ state }) => state);
  memberTable.stand("follower", { generation: 2, term: 900 }, 10);
  memberTable.adopt({ generation: 2, term: 900 }, [agent("alive")], 11);
  expect(states()).toEqual(["alive"]);
  memberTable.stand("follower", { generation: 5, term: 3 }, 12);
  memberTable.adopt({ generation: 5, term: 3 }, [agent("down")], 13);
  expect(states()).toEqual(["down"]);
  memberTable.adopt({ generation: 2, term: 901 }, [agent("alive")], 14);
  expect(states()).toEqual([]);
});

it("names of those who are no members are forgotten, so that hosts under ever new names do not add up", () => {
  const memberTable = new MemberTable("v1", ["v1"], 1_000, 0);
  const introduce = (key: string, nodeId: string): void =>
    memberTable.introduce({ voter: key, nodeId, programVersion: "1" });
  introduce("v1", "server-1");
  introduce("member", "known");
  memberTable.observe(
    { type: "hello", member: "member", role: "agent", incarnation: { boot: 1, counter: 0 } },
    1,
  );
  for (let index = 0; index < 1_000; index += 1) introduce(`passing-${index}`, `node-${index}`);
  memberTable.tickVerdict(2);
  expect(memberTable.nodeIdOf("passing-0")).toBe("passing-0");
  expect([memberTable.nodeIdOf("member"), memberTable.nodeIdOf("v1")]).toEqual(["known", "server-1"]);
});

it.each([
  [3, undefined],
  [5, "10.0.0.7"],
])("among %i servers, one without a connection to an agent knows its address: %s", (count, address) => {
  const servers = Array.from({ length: count }, (_, index) => `v${index + 1}`);
  const [linked, other] = [
    new MemberTable("v1", servers, 1_000, 0),
    new MemberTable("v2", servers, 1_000, 0),
  ];
  const connect = (from: string, boot: number): void => {
    linked.introduce({ voter: null, nodeId: "gpu-1", programVersion: "1" }, from);
    linked.observe(
      { type: "hello", member: "gpu-1", role: "agent", incarnation: { boot, counter: 0 } },
      boot,
    );
    other.hearObservations("v1", linked.ownViews(boot), boot);
  };
  connect("10.0.0.6", 1);
  connect("10.0.0.7", 2);
  expect(other.verdicts().map((member) => other.view(member, 2).address)).toEqual([address]);
});
