import type { DaemonManager } from "@ringrift/daemon-supervisor";
import { type DaemonLogLine, type DaemonLogsAnswer, maxAnswerBytes } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { answerQuestion } from "./daemon-answers.ts";

/** An agent whose daemon `a` wrote these texts. */
async function logsOf(texts: readonly string[], lines: number): Promise<DaemonLogsAnswer> {
  const written: DaemonLogLine[] = texts.map((text) => ({ stream: "stdout", text, timeMs: 1 }));
  const kept = { lines: written, dropped: 3, file: "/log", droppedOnDisk: 0, problem: null };
  const daemons = { logs: () => kept } as Partial<DaemonManager> as DaemonManager;
  return (await answerQuestion(daemons, { type: "daemon_logs", daemon: "a", lines })) as DaemonLogsAnswer;
}

describe("the log of a daemon, asked for by a server", () => {
  it("has the last lines, as many as were asked for", async () => {
    const texts = async (lines: number) =>
      (await logsOf(["1", "2", "3"], lines)).lines.map(({ text }) => text);
    expect([await texts(0), await texts(2), await texts(9)]).toEqual([[], ["2", "3"], ["1", "2", "3"]]);
  });

  it.each(["x", "€", "\u0001"])(
    "has the newest lines that fit where more were asked for: of %j",
    async (letter) => {
      const texts = Array.from({ length: 2_000 }, (_, index) => `${index} ${letter.repeat(200)}`);
      const answer = await logsOf(texts, 10_000);
      const bytes = Buffer.byteLength(JSON.stringify(answer));
      expect(bytes).toBeLessThanOrEqual(maxAnswerBytes);
      expect(bytes).toBeGreaterThan(maxAnswerBytes - 2_000);
      expect(answer.lines.map(({ text }) => text)).toEqual(texts.slice(-answer.lines.length));
    },
  );

  it("has no line where the newest alone does not fit", async () => {
    expect((await logsOf(["1", "x".repeat(maxAnswerBytes)], 2)).lines).toEqual([]);
  });
});
