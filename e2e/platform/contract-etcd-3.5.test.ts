import { describe } from "vitest";
import { testBackendContract } from "../harness/backends/backend-contract.ts";

describe("etcd 3.5", () => testBackendContract("3.5"));
