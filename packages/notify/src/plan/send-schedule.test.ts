import { describe, expect, it } from "vitest";
import { type DueMessage, type FailedTry, SendSchedule } from "./send-schedule.ts";

/** A receiver whose answers come at once, and the messages that it got, each with its second. */
class Receiver {
  readonly schedule = new SendSchedule(0);
  due: DueMessage[] = [];
  readonly got: string[] = [];
  second = 0;
  answer: (cause: string) => Partial<FailedTry> | null | "later" = () => null;

  run(seconds: number): void {
    for (const end = this.second + seconds; this.second < end; this.second += 1) {
      const next = this.schedule.next(this.due, this.second * 1000);
      if (next === null) continue;
      this.got.push(`${this.second} ${next.cause}`);
      const failure = this.answer(next.cause);
      if (failure !== "later") this.end(next, failure);
    }
  }

  end(message: DueMessage, failure: Partial<FailedTry> | null = null): void {
    const nowMs = this.second * 1000;
    if (failure === null) {
      this.due = this.due.filter(({ key }) => key !== message.key);
      this.schedule.taken(message, "200 ok", nowMs);
    } else {
      const unknown = {
        fault: "unknown",
        mayHaveArrived: false,
        retryAfterSeconds: null,
        answer: "no",
      } as const;
      this.schedule.failed(message, { ...unknown, ...failure }, nowMs);
    }
  }
}

function due(cause: string, severity: DueMessage["severity"] = "critical"): DueMessage {
  return { key: `${cause} new`, cause, severity };
}

describe("a message that the receiver refuses", () => {
  const setUp = (): Receiver => {
    const receiver = new Receiver();
    receiver.answer = (cause) => (cause === "bad" ? { fault: "message", answer: "400 too long" } : null);
    receiver.due = [due("bad")];
    return receiver;
  };

  it("waits alone, longer each time, and others go out at once", () => {
    const receiver = setUp();
    receiver.run(100);
    expect(receiver.got).toEqual(["0 bad", "1 bad", "3 bad", "7 bad", "15 bad", "31 bad", "63 bad"]);
    receiver.due.push(due("a", "warning"), due("b", "warning"));
    receiver.run(2);
    expect(receiver.got.slice(-2)).toEqual(["100 a", "101 b"]);
  });

  it("is named until it is taken or no longer due, though others arrive", () => {
    const receiver = setUp();
    receiver.due.push(due("a"));
    receiver.run(60);
    expect(receiver.schedule.state).toEqual({ works: false, answer: "400 too long", failingSince: 0 });
    receiver.due = [];
    receiver.run(1);
    expect(receiver.schedule.state).toMatchObject({ works: true, failingSince: null });
  });
});

describe("a receiver that takes nothing", () => {
  it("gets one message after a growing time, and another one each time", () => {
    const receiver = new Receiver();
    receiver.due = [due("a"), due("b")];
    receiver.answer = () => ({ fault: "unknown" });
    receiver.run(20);
    expect(receiver.got).toEqual(["0 a", "1 b", "3 a", "7 b", "15 a"]);
    expect(receiver.schedule.state).toEqual({ works: false, answer: "no", failingSince: 0 });
  });

  it("is retried within 30 s after a long outage", () => {
    const receiver = new Receiver();
    receiver.due = [due("a")];
    receiver.answer = () => (receiver.second < 600 ? { fault: "receiver" } : null);
    receiver.run(630);
    expect(receiver.due).toEqual([]);
  });

  it("is tried again soon after it has taken something", () => {
    const receiver = new Receiver();
    receiver.due = [due("a"), due("b")];
    receiver.answer = () => (receiver.second === 7 ? null : { fault: "receiver" });
    receiver.run(20);
    expect(receiver.got).toEqual(["0 a", "1 a", "3 a", "7 a", "8 b", "9 b", "11 b", "15 b"]);
  });

  it("gets nothing before the time that it asked for, then the critical message first", () => {
    const receiver = new Receiver();
    receiver.due = [due("a"), due("b", "warning")];
    receiver.answer = () => (receiver.second < 43 ? { fault: "receiver", retryAfterSeconds: 43 } : null);
    receiver.run(50);
    expect(receiver.got).toEqual(["0 a", "43 a", "44 b"]);
  });
});

describe("a receiver that needs minutes for an answer", () => {
  it("gets other messages meanwhile, but no second one about the same cause", () => {
    const receiver = new Receiver();
    receiver.answer = () => "later";
    receiver.due = [due("a"), due("b")];
    receiver.run(10);
    receiver.due[0] = { ...due("a"), key: "a over" };
    receiver.run(300);
    expect(receiver.got).toEqual(["0 a", "3 b"]);
    receiver.end(due("a"));
    receiver.run(1);
    expect(receiver.got.at(-1)).toBe("310 a");
  });

  it("gets ten at once, and every critical one", () => {
    const receiver = new Receiver();
    receiver.answer = () => "later";
    receiver.due = Array.from({ length: 20 }, (_, index) => due(`w${index}`, "warning"));
    receiver.run(100);
    expect(receiver.got).toHaveLength(10);
    receiver.due.push(due("a"));
    receiver.run(1);
    expect(receiver.got.at(-1)).toBe("100 a");
  });

  it("still waits when an older message is taken during the pause that it asked for", () => {
    const receiver = new Receiver();
    receiver.answer = () => "later";
    receiver.due = [due("a"), due("b"), due("c")];
    receiver.run(4);
    receiver.end(due("b"), { fault: "receiver", retryAfterSeconds: 60 });
    receiver.end(due("a"));
    receiver.run(100);
    expect(receiver.got).toEqual(["0 a", "3 b", "64 b", "67 c"]);
  });
});

it("a late response to an earlier message does not hide a newer failure", () => {
  const receiver = new Receiver();
  receiver.due = [due("slow"), due("next")];
  receiver.answer = (cause) => (cause === "slow" ? "later" : { fault: "receiver" });
  receiver.run(4);
  receiver.end(due("slow"));
  expect(receiver.schedule.state).toMatchObject({ works: false, failingSince: 3000 });
});
