import { expect, it } from "vitest";
import { SharedDetails } from "./shared-details.ts";

it("changes no node's details, whatever another node reported", () => {
  const values = [null, 0, "0", [], {}, [0], { 0: 0 }, [0, 1], { a: 0, b: 1 }, { b: 1, a: 0 }, { a: [0] }];
  const texts = values.map((value) => JSON.stringify({ value }));
  for (const first of texts)
    for (const second of texts) {
      const pool = new SharedDetails();
      const shared = [first, second].map((text) => pool.share("disks", JSON.parse(text)));
      expect(shared.map((details) => JSON.stringify(details))).toEqual([first, second]);
    }
});

it("shares the equal parts of details that differ", () => {
  const pool = new SharedDetails();
  const [one, other] = ["a", "b"].map((uuid) => pool.share("gpu", { uuid, fabric: { state: "Completed" } }));
  expect(other?.fabric).toBe(one?.fabric);
});
