import { beforeEach, describe, expect, test } from "vitest";
import { give, hello, life, observer, pass, reset, state } from "../../test/lone-observer.ts";
import { countAgents } from "./mass-failure.ts";

beforeEach(reset);

describe("mass failure", () => {
  const agents = Array.from({ length: 12 }, (_, index) => `n${index}`);

  test("when a quarter of the agents turn suspect together, none is called down", () => {
    for (const agent of agents) hello(agent);
    const silent = agents.slice(0, 3);
    pass(20_000, agents.slice(3));
    expect(observer.view.heldSince).not.toBeNull();
    expect(silent.map(state)).toEqual(["suspect", "suspect", "suspect"]);
    expect(countAgents(observer.view.members.values())).toEqual({ agents: 12, suspects: 3 });
  });

  test("agents whose hosts closed the connection are no part of it, however many", () => {
    for (const agent of agents) hello(agent);
    for (const member of agents.slice(0, 8)) give({ type: "close", member, incarnation: life });
    pass(2_000, agents.slice(8));
    expect(observer.view.heldSince).toBeNull();
    expect(agents.slice(0, 8).map(state)).toEqual(Array(8).fill("down"));
  });

  test("connections of all agents that close at once are one: something between them and the servers did that", () => {
    for (const agent of agents) hello(agent);
    for (const member of agents) give({ type: "close", member, incarnation: life });
    pass(2_000);
    expect(observer.view.heldSince).not.toBeNull();
    expect(agents.map(state)).toEqual(Array(12).fill("suspect"));
  });

  test("fewer agents are called down as usual", () => {
    for (const agent of agents) hello(agent);
    pass(6_000, agents.slice(2));
    expect(observer.view.heldSince).toBeNull();
    expect(agents.slice(0, 2).map(state)).toEqual(["down", "down"]);
  });

  test("agents that still do not answer after 30 s are down", () => {
    for (const agent of agents) hello(agent);
    pass(40_000, agents.slice(3));
    expect(agents.slice(0, 3).map(state)).toEqual(["down", "down", "down"]);
    expect(observer.view.heldSince).toBeNull();
  });

  test("when all come back the mass failure ends, and none was down", () => {
    for (const agent of agents) hello(agent);
    pass(6_000);
    expect(observer.view.heldSince).not.toBeNull();
    pass(2_000, agents);
    expect(observer.view.heldSince).toBeNull();
    expect(observer.seen.some(({ to }) => to === "down")).toBe(false);
  });
});
