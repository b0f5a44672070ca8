import { MeshError } from "@ringrift/mesh-link";
import { agentTooOld, type Link, limits, TokenBucket, toSentError } from "@ringrift/mesh-link/internal";
import { type AgentAnswer, type AgentQuestion, RingRiftError } from "@ringrift/protocol";
import { encodeFrame, errorText, type Frame, type UnknownQuestion } from "@ringrift/protocol/internal";
import type { MeshOptions } from "../mesh.ts";

export interface AnswersOptions {
  readonly mesh: Pick<MeshOptions, "nodeId" | "version" | "answerQuestion" | "log">;
  /** Monotonic milliseconds. */
  readonly now: () => number;
}

/** Answers what servers ask this agent, each on the link on which it was asked. */
export class Answers {
  readonly #options: AnswersOptions;
  readonly #longAnswers: TokenBucket;
  #pending = 0;

  constructor(options: AnswersOptions) {
    this.#options = options;
    this.#longAnswers = new TokenBucket(limits.longAnswers, options.now());
  }

  async receive(link: Link, { id, question }: Extract<Frame, { type: "ask" }>): Promise<void> {
    this.#pending += 1;
    try {
      this.#send(link, encodeFrame({ type: "answer", id, ok: true, answer: await this.#answer(question) }));
    } catch (error) {
      link.send({ type: "answer", id, ...toSentError(this.#typed(error)) });
    } finally {
      this.#pending -= 1;
    }
  }

  async #answer(question: AgentQuestion | UnknownQuestion): Promise<AgentAnswer> {
    const { answerQuestion, nodeId, version } = this.#options.mesh;
    if (question.type === "unknown" || answerQuestion === undefined) throw agentTooOld(nodeId, version);
    if (this.#pending > limits.answersPending)
      throw full(
        `${nodeId} is already processing ${limits.answersPending} requests.`,
        "Try again in a moment.",
      );
    return await answerQuestion(question);
  }

  /** A server drops what is beyond its own limit, and reports of this agent with it. */
  #send(link: Link, text: string): void {
    const bytes = Buffer.byteLength(text);
    const isShort = bytes <= limits.shortAnswerBytes;
    const fits = isShort || this.#longAnswers.take(this.#options.now(), bytes);
    if (fits && (link.sendMessage("question", text) || !link.isOpen)) return;
    throw full(
      `${this.#options.mesh.nodeId} is currently unable to send a ${Math.ceil(bytes / 1024)} KiB response.`,
      "Request fewer lines, or try again in a moment.",
    );
  }

  #typed(error: unknown): RingRiftError {
    if (error instanceof RingRiftError) return error;
    const { nodeId, log } = this.#options.mesh;
    log("error", "failed to handle server request", { error: errorText(error) });
    return new MeshError(`Request failed on ${nodeId}: ${errorText(error)}`, {
      code: "ANSWER_FAILED",
      nextStep: "See the agent log for details.",
    });
  }
}

function full(message: string, nextStep: string): MeshError {
  return new MeshError(message, { code: "AGENT_BUSY", nextStep });
}
