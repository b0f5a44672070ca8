import { expect, it } from "vitest";
import { faultsOfPart } from "./cataloged-fault.ts";
import { advise } from "./remedy-step.ts";

it("rejects a catalog entry without a title, a remedy or a job effect at compile time", () => {
  const base = { severity: "warning", meaning: "It is broken.", howToTell: "Check it." } as const;
  const [title, remedy, jobEffect] = ["Broken", [advise.drain()], "none"] as const;
  expect(faultsOfPart({ kind: { ...base, title, remedy, jobEffect } }).kind.drainAdvice).toBe("drain");
  // @ts-expect-error: no title
  faultsOfPart({ kind: { ...base, remedy, jobEffect } });
  // @ts-expect-error: no job effect
  faultsOfPart({ kind: { ...base, title, remedy } });
  // @ts-expect-error: no remedy
  expect(() => faultsOfPart({ kind: { ...base, title, jobEffect } })).toThrow();
});
