import { describe } from "vitest";
import { testBackendContract } from "../harness/backends/backend-contract.ts";

describe("the installed etcd", () => testBackendContract("installed"));
