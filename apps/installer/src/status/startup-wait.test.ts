import { expect, it } from "vitest";
import { waitForStartup } from "./startup-wait.ts";

const starting = ["Initial checks in progress"];

/** Waits in virtual time, on a host where each poll takes 1 s. */
async function wait(problemsAt: (seconds: number) => readonly string[] | null, exitsAt = Infinity) {
  let seconds = 0;
  let polls = 0;
  const result = await waitForStartup(
    {
      readProblems: async () => {
        polls++;
        return problemsAt(++seconds);
      },
      hasExited: () => seconds >= exitsAt,
      isWaitOver: async (respondingMs) => respondingMs >= 60_000,
    },
    {
      now: () => seconds * 1000,
      sleep: async (ms) => {
        seconds += ms / 1000;
      },
    },
  );
  return { result, seconds, polls };
}

it("gives a service that starts slowly the whole time for its first checks", async () => {
  const { result } = await wait((seconds) => (seconds < 150 ? null : starting.filter(() => seconds < 200)));
  expect(result).toEqual([]);
});

it("reports why a service is not ready, even if it misses requests at the deadline", async () => {
  const { result } = await wait((seconds) => (seconds > 50 && seconds < 70 ? null : starting));
  expect(result).toEqual(starting);
});

it("stops waiting when the service exits", async () => {
  expect(await wait(() => null, 6)).toMatchObject({ result: "exited", seconds: 6 });
});

it("gives up on an unresponsive service after 3 minutes, and polls for only 20% of that time", async () => {
  expect(await wait(() => null)).toEqual({ result: "unresponsive", seconds: 181, polls: 37 });
});
