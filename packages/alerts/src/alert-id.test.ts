import { describe, expect, it } from "vitest";
import { createAlertId } from "./alert-id.ts";

describe("the id of an alert", () => {
  const ids = Array.from({ length: 50_000 }, (_, index) =>
    createAlertId(`gpu-${index % 500} gpu_lost gpu:1`, index),
  );

  it("has 10 letters and digits that nobody takes for one another", () => {
    expect(ids.every((id) => /^[a-z0-9]{10}$/.test(id))).toBe(true);
    expect(ids.filter((id) => /[0o1il5s2zuv]/.test(id))).toEqual([]);
  });

  it("is the same for the same fault and time, and another one for each other", () => {
    expect(createAlertId("a", 7)).toBe(createAlertId("a", 7));
    expect(new Set(ids).size).toBe(ids.length);
  });

  it("is never one that an open alert has", () => {
    const taken = createAlertId("a", 7);
    expect(createAlertId("a", 7, (id) => id === taken)).not.toBe(taken);
  });
});
