import { expect, it } from "vitest";
import { Connection } from "./connection.ts";
import { EtcdError } from "./elector-error.ts";

it("counts an outage from the last answer, and ignores a failure that is shorter than the lease", () => {
  const connection = new Connection(["http://etcd:2379"], 0);
  expect(connection.view(1000)).toMatchObject({ reachable: false, forSeconds: 1, problem: null });
  connection.answered(1000, 1000);
  connection.answered(3000, 3000);
  connection.failure = new EtcdError("No answer.", { code: "ETCD_UNREACHABLE" });
  expect(connection.view(4000)).toMatchObject({ reachable: true, forSeconds: 3, problem: null });
  expect(connection.view(9000)).toMatchObject({
    reachable: false,
    forSeconds: 6,
    problem: { summary: "No answer" },
  });
  connection.answered(10_000, 10_000);
  expect(connection.view(11_000)).toMatchObject({ reachable: true, forSeconds: 1 });
});
