import { expect, it, vi } from "vitest";
import { AlertListSender } from "./alert-list-sender.ts";
import { alert, context } from "./notification.test.kit.ts";
import { NotifyError } from "./notify-error.ts";
import type { AlertList } from "./receiver.ts";
import { heartbeat } from "./receivers/heartbeat/heartbeat.ts";

const { keepGapMs } = heartbeat.open("http://127.0.0.1:9/");

/** Seconds at which a receiver is called while one more alert fires each second. */
async function calls(
  seconds: number,
  gapMs: number | undefined,
  answer: () => Promise<string> = () => Promise.resolve("ok"),
): Promise<readonly number[]> {
  const called: number[] = [];
  let second = 0;
  const listSender = new AlertListSender(
    {
      tell: answer,
      keep: () => {
        called.push(second);
        return answer();
      },
      ...(gapMs === undefined ? {} : { keepGapMs: gapMs }),
    },
    () => second * 1000,
  );
  const state = { cluster: context.cluster, pageUrl: null, wallSeconds: 0 };
  for (const alerts: AlertList["alerts"][number][] = []; second < seconds; second += 1) {
    alerts.push(alert(`gpu-${second}`));
    listSender.run({ ...state, alerts: [...alerts] });
    await new Promise((resolve) => setImmediate(resolve));
  }
  return called;
}

it("a program that keeps the alerts hears of each change at once", async () => {
  expect(await calls(10, undefined)).toHaveLength(10);
});

it("a heartbeat is called once a minute, however many alerts come", async () => {
  expect(await calls(150, keepGapMs)).toEqual([0, 60, 120]);
});

it("a heartbeat that refuses a call gets the next one a minute later, and one that was not reached sooner", async () => {
  const refused = new NotifyError("no", { code: "REFUSED" });
  expect(await calls(100, keepGapMs, () => Promise.reject(refused))).toEqual([0, 60]);
  const away = new NotifyError("away", { code: "NOT_REACHED" });
  expect(await calls(10, keepGapMs, () => Promise.reject(away))).toEqual([0, 1, 3, 7]);
});

it("a program that asks for a pause is left alone until then", async () => {
  const busy = new NotifyError("busy", { code: "REFUSED", retryAfterSeconds: 43 });
  expect(await calls(50, undefined, () => Promise.reject(busy))).toEqual([0, 43]);
});

it("a reelected leader tries a receiver again at once, whatever it responded in the earlier term", async () => {
  const busy = new NotifyError("busy", { code: "REFUSED", retryAfterSeconds: 3600 });
  const keep = vi.fn(() => Promise.reject(busy));
  const sender = new AlertListSender({ tell: keep, keep }, () => 0);
  for (const term of [1, 2]) {
    sender.renew();
    expect(sender.isDown).toBe(false);
    sender.run({ cluster: context.cluster, pageUrl: null, wallSeconds: 0, alerts: [] });
    await new Promise((resolve) => setImmediate(resolve));
    expect([keep.mock.calls.length, sender.isDown]).toEqual([term, true]);
  }
});
