import { MeshError } from "@ringrift/mesh-link";
import { type Counts, type Link, limits, readSentError, TokenBucket } from "@ringrift/mesh-link/internal";
import type { AgentAnswer, AgentQuestion, RingRiftError } from "@ringrift/protocol";
import type { AnswerFrame } from "@ringrift/protocol/internal";
import type { ServerLinks } from "./server-links.ts";

export interface QuestionsOptions {
  readonly nodeId: string;
  readonly links: Pick<ServerLinks, "ofNode">;
  readonly dropped: Counts;
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

interface Open {
  /** The answer must come on the link on which the question went. */
  readonly link: Link;
  readonly sentAt: number;
  readonly timeoutMs: number;
  readonly resolve: (answer: AgentAnswer) => void;
  readonly reject: (error: RingRiftError) => void;
}

/** Asks agents on their links, and waits for the answers. */
export class Questions {
  readonly #options: QuestionsOptions;
  readonly #open = new Map<number, Open>();
  readonly #rate: TokenBucket;
  #nextId = 0;

  constructor(options: QuestionsOptions) {
    this.#options = options;
    this.#rate = new TokenBucket(limits.questions, options.now());
  }

  async ask(agent: string, question: AgentQuestion): Promise<AgentAnswer> {
    const { nodeId, links, now } = this.#options;
    const [link] = links.ofNode(agent);
    if (link?.peer.role !== "agent") throw notConnected(agent, nodeId);
    if (this.#open.size >= limits.questionsOpen)
      throw full(`${nodeId} already has ${this.#open.size} pending requests`);
    const toAgent = [...this.#open.values()].filter((open) => open.link === link).length;
    if (toAgent >= limits.questionsPerAgent)
      throw full(`${toAgent} requests to ${agent} are already pending`);
    // Checked here, since the agent would drop the question without an answer.
    if (!this.#rate.take(now()))
      throw full(`${nodeId} exceeded the limit of ${limits.questions.perSecond} requests per second`);
    const id = this.#nextId;
    this.#nextId += 1;
    if (!link.send({ type: "ask", id, question })) throw notConnected(agent, nodeId);
    return await new Promise<AgentAnswer>((resolve, reject) => {
      this.#open.set(id, { link, sentAt: now(), timeoutMs: timeoutOf(question), resolve, reject });
    });
  }

  receive(link: Link, frame: AnswerFrame): void {
    const open = this.#open.get(frame.id);
    if (open?.link !== link) {
      this.#options.dropped.add("late_answer");
      return;
    }
    this.#open.delete(frame.id);
    if (frame.ok) open.resolve(frame.answer);
    else open.reject(readSentError(frame));
  }

  /** Gives up questions that wait for too long, or whose link is closed. */
  tick(): void {
    const now = this.#options.now();
    for (const [id, { link, sentAt, timeoutMs }] of this.#open) {
      const { nodeId } = link.peer;
      if (!link.isOpen) this.#giveUp(id, `The connection to ${nodeId} was lost before it responded.`);
      else if (now >= sentAt + timeoutMs)
        this.#giveUp(id, `${nodeId} did not respond within ${timeoutMs / 1000} s.`);
    }
  }

  stop(): void {
    for (const id of [...this.#open.keys()])
      this.#giveUp(id, `${this.#options.nodeId} was stopped before the response arrived.`);
  }

  #giveUp(id: number, why: string): void {
    const open = this.#open.get(id);
    this.#open.delete(id);
    open?.reject(new MeshError(why, { code: "NO_ANSWER" }));
  }
}

/** A reboot approval waits for the disk of a faulty node, and is lost if its response comes too late. A RAS query takes up to 50 s. */
function timeoutOf(question: AgentQuestion): number {
  const isApproval = question.type === "maintenance" && question.order.type === "approve_reboot";
  return isApproval || (question.type === "query_ras" && question.isExplicit) ? 60_000 : limits.questionMs;
}

function notConnected(agent: string, server: string): MeshError {
  return new MeshError(`${agent} is not connected to ${server}.`, { code: "NOT_CONNECTED" });
}

function full(why: string): MeshError {
  return new MeshError(`${why}.`, { code: "QUESTIONS_FULL", nextStep: "Try again in a moment." });
}
