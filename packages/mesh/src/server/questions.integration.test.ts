import { Counts, type Link, limits } from "@ringrift/mesh-link/internal";
import { type AgentAnswer, type AgentQuestion, RingRiftError } from "@ringrift/protocol";
import { type DaemonLogsAnswer, maxAnswerBytes } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { eventually, LocalCluster, type LocalNode } from "../../test/local-cluster.ts";
import type { MeshOptions } from "../mesh.ts";
import { Questions } from "./questions.ts";

const question: AgentQuestion = { type: "daemon_logs", daemon: "a", lines: 1 };
const logs = (text = "one"): DaemonLogsAnswer => ({
  schema: "ringrift.daemon-logs/1",
  daemon: "a",
  lines: [{ stream: "stdout", text, timeMs: 1 }],
  dropped: 0,
  file: null,
  droppedOnDisk: 0,
  problem: null,
});
/** The longest answer that an agent may give. */
const longest = (): DaemonLogsAnswer => {
  const around = JSON.stringify(logs("")).length;
  return logs("x".repeat(maxAnswerBytes - around));
};
const unanswered = (): Promise<AgentAnswer> => new Promise(() => undefined);

let cluster: LocalCluster;
beforeEach(async () => {
  cluster = new LocalCluster();
  await cluster.reserve(1);
});
afterEach(() => cluster.close());

async function pair(
  answerQuestion?: MeshOptions["answerQuestion"],
): Promise<{ server: LocalNode; agent: LocalNode }> {
  const server = await cluster.server(1);
  const agent = await cluster.agent(1, answerQuestion === undefined ? {} : { answerQuestion });
  await eventually("they are linked", () => server.mesh.status().links.length > 0);
  return { server, agent };
}

describe("a question of a server to an agent", () => {
  it("is answered, also when the answer fills a whole frame", async () => {
    const asked: AgentQuestion[] = [];
    const answers = [logs(), longest()];
    const { server } = await pair(async (one) => {
      asked.push(one);
      return answers[asked.length - 1] ?? logs();
    });
    expect(await server.mesh.ask("agent-1", question)).toEqual(answers[0]);
    expect(await server.mesh.ask("agent-1", question)).toEqual(answers[1]);
    expect(asked).toEqual([question, question]);
  });

  it("fails with the code, the message and the next step of the agent's refusal", async () => {
    const errors = [new RingRiftError("No.", { code: "BAD", nextStep: "Say better." }), new TypeError("oh")];
    const { server } = await pair(async () => {
      throw errors.shift();
    });
    await expect(server.mesh.ask("agent-1", question)).rejects.toMatchObject({
      code: "BAD",
      message: "No.",
      nextStep: "Say better.",
    });
    await expect(server.mesh.ask("agent-1", question)).rejects.toMatchObject({ code: "ANSWER_FAILED" });
  });

  it("is refused at once where the agent has no connection to this server, and by an agent", async () => {
    const { server, agent } = await pair();
    for (const id of ["agent-2", "server-1"])
      await expect(server.mesh.ask(id, question)).rejects.toMatchObject({ code: "NOT_CONNECTED" });
    await expect(agent.mesh.ask("agent-1", question)).rejects.toMatchObject({ code: "NOT_A_SERVER" });
  });

  it("fails at once when the connection breaks before the answer", async () => {
    let asked = false;
    const { server } = await pair(() => {
      asked = true;
      return unanswered();
    });
    const made = server.mesh.ask("agent-1", question);
    await eventually("the agent got it", () => asked);
    for (const socket of cluster.sockets(1)) socket.destroy();
    await expect(made).rejects.toMatchObject({
      code: "NO_ANSWER",
      message: "The connection to agent-1 was lost before it responded.",
    });
  });

  it("is refused while 16 others wait for the same agent, and cuts nothing", async () => {
    const waiting: ((answer: AgentAnswer) => void)[] = [];
    const { server } = await pair(() => new Promise((resolve) => waiting.push(resolve)));
    const made = Array.from({ length: 16 }, () => server.mesh.ask("agent-1", question));
    await expect(server.mesh.ask("agent-1", question)).rejects.toMatchObject({ code: "QUESTIONS_FULL" });
    await eventually("the agent got them", () => waiting.length === 16);
    for (const resolve of waiting) resolve(logs());
    expect(await Promise.all(made)).toHaveLength(16);
    expect(server.mesh.status()).toMatchObject({ dropped: {}, links: [{ peer: "agent-1" }] });
  });

  it("of which the answers are long is refused before the server would drop reports", async () => {
    const { server } = await pair(async () => longest());
    const outcomes = await Promise.allSettled(
      Array.from({ length: 16 }, () => server.mesh.ask("agent-1", question)),
    );
    const refused = outcomes.flatMap((outcome) =>
      outcome.status === "rejected" ? [outcome.reason.code] : [],
    );
    expect(refused.length).toBeGreaterThan(8);
    expect(new Set(refused)).toEqual(new Set(["AGENT_BUSY"]));
    expect(server.mesh.status().dropped).toEqual({});
  });

  it("that only a newer server knows is refused with the agent's version", async () => {
    const { server } = await pair(async () => logs());
    const future = { type: "from_the_future" } as unknown as AgentQuestion;
    await expect(server.mesh.ask("agent-1", future)).rejects.toMatchObject({
      code: "AGENT_TOO_OLD",
      message: expect.stringContaining("1.2.3"),
    });
    expect(await server.mesh.ask("agent-1", question)).toEqual(logs());
  });
});

describe("a server's questions, on a clock that the test moves", () => {
  function lone() {
    let now = 0;
    const dropped = new Counts();
    const links = new Map<string, Link>();
    const linkOf = (nodeId: string): Link => {
      const peer = { role: "agent", nodeId, programVersion: "1" };
      const link = links.get(nodeId) ?? ({ isOpen: true, peer, send: () => true } as unknown as Link);
      links.set(nodeId, link);
      return link;
    };
    const questions = new Questions({
      nodeId: "server-1",
      links: { ofNode: (nodeId) => [linkOf(nodeId)] },
      dropped,
      now: () => now,
    });
    const pass = (ms: number): void => {
      now += ms;
      questions.tick();
    };
    const ask = (nodeId: string): Promise<string> =>
      questions.ask(nodeId, question).then(
        () => "answered",
        ({ code }: RingRiftError) => code,
      );
    return { questions, pass, ask, linkOf, dropped };
  }

  it("are given up after ten seconds without an answer, and not earlier", async () => {
    const { questions, pass, ask, linkOf, dropped } = lone();
    const first = ask("a");
    pass(limits.questionMs - 1);
    const second = ask("a");
    pass(1);
    expect(await first).toBe("NO_ANSWER");
    questions.receive(linkOf("a"), { type: "answer", id: 0, ok: true, answer: logs() });
    expect(dropped.snapshot()).toEqual({ late_answer: 1 });
    questions.receive(linkOf("a"), { type: "answer", id: 1, ok: true, answer: logs() });
    expect(await second).toBe("answered");
  });

  it("wait 60 s for a reboot approval, which cannot be requested twice", async () => {
    const { questions, pass } = lone();
    const order = { type: "approve_reboot", alert: "a1", bootId: "first", scheduler: "slurm" } as const;
    const response = questions.ask("a", { type: "maintenance", order });
    for (const ms of [limits.questionMs, 50_000]) pass(ms);
    await expect(response).rejects.toThrow("within 60 s");
  });

  it("take an answer only on the link on which they were asked", async () => {
    const { questions, ask, linkOf, dropped } = lone();
    const made = ask("a");
    questions.receive(linkOf("b"), { type: "answer", id: 0, ok: true, answer: logs("evil") });
    expect(dropped.snapshot()).toEqual({ late_answer: 1 });
    questions.stop();
    expect(await made).toBe("NO_ANSWER");
  });

  it("are refused beyond 256 that wait, and when they come faster than an agent takes them", async () => {
    const { questions, pass, ask } = lone();
    const made: Promise<string>[] = [];
    for (let index = 0; index < 100; index += 1) made.push(ask(`n${index}`));
    expect(await ask("n100")).toBe("QUESTIONS_FULL");
    pass(4_000);
    for (let index = 100; index < 200; index += 1) made.push(ask(`n${index}`));
    pass(4_000);
    for (let index = 200; index < 256; index += 1) made.push(ask(`n${index}`));
    expect(await ask("n256")).toBe("QUESTIONS_FULL");
    questions.stop();
    expect(new Set(await Promise.all(made))).toEqual(new Set(["NO_ANSWER"]));
  });
});

it("an agent's job query reaches the server, and its reply returns", async () => {
  const { server, agent } = await pair();
  await eventually("the agent is linked", () => agent.mesh.status().links.length > 0);
  server.mesh.onEvent(
    (event) => event.type === "job_query" && event.respond([event.nodeId, event.query.job]),
  );
  expect(await agent.mesh.queryJob?.({ job: "7", topic: "end" })).toEqual(["agent-1", "7"]);
});
