import { describe } from "vitest";
import { testBackendContract } from "../harness/backends/backend-contract.ts";

describe("the built-in election", () => testBackendContract("built-in"));
