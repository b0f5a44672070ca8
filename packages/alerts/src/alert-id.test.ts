import { describe, expect, it } from "vitest";
import { createAlertId } from "./alert-id.ts";

describe("an alert ID", () => {
  const ids = Array.from({ length: 50_000 }, (_, index) =>
    createAlertId(`gpu-${index % 500} gpu_lost gpu:1`, index),
  );

  it("has 10 unambiguous letters and digits", () => {
    expect(ids.every((id) => /^[a-z0-9]{10}$/.test(id))).toBe(true);
    expect(ids.filter((id) => /[0o1il5s2zuv]/.test(id))).toEqual([]);
  });

  it("is determined by the fault and the time", () => {
    expect(createAlertId("a", 7)).toBe(createAlertId("a", 7));
    expect(new Set(ids).size).toBe(ids.length);
  });

  it("never collides with an open alert", () => {
    const taken = createAlertId("a", 7);
    expect(createAlertId("a", 7, (id) => id === taken)).not.toBe(taken);
  });
});
