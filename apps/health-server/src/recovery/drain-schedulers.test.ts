import * as recovery from "@ringrift/recovery";
import { expect, it, vi } from "vitest";
import { drainSchedulers } from "./drain-schedulers.ts";

it.each([
  [undefined, true],
  ["true", true],
  ["false", false],
])("with SERVICE_ACCOUNT_CAN_CORDON=%s, drains use the pod's token: %s", (value, usesToken) => {
  const find = vi.spyOn(recovery, "findSchedulers").mockReturnValue([]);
  drainSchedulers({ KUBERNETES_SERVICE_HOST: "kubernetes.invalid", SERVICE_ACCOUNT_CAN_CORDON: value });
  expect(find.mock.lastCall?.[0]?.KUBERNETES_SERVICE_HOST !== undefined).toBe(usesToken);
});
