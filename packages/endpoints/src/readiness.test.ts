import { HealthCheckBase } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { readiness } from "./readiness.ts";

it("a part names its last error once its errors matter, and not for a single one", () => {
  const mesh = new HealthCheckBase();
  const message = (): string | undefined => readiness([], { mesh }).parts?.[0]?.message;
  mesh.recordError("no connection with coord-2");
  expect(message()).toBe("");
  for (let call = 0; call < 10; call += 1) mesh.recordError("no connection with coord-2");
  expect(message()).toMatch(/^error rate 100%.*; last error: no connection with coord-2$/);
});
