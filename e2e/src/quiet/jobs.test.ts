import { expect, it } from "vitest";
import { habits, watchJob } from "./jobs.ts";

it.each(Object.entries(habits))(
  "a training with %s is quiet until a rank hangs, which is named",
  (_, habit) => {
    const { false: wrong, hang } = watchJob(habit, 6, 1);
    expect(wrong).toEqual([]);
    expect(hang?.summary).toBe("job 4711 is stuck: rank 5 on gpu-1 waits for its data");
  },
);
