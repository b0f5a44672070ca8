import { testRequeue } from "../harness/training/requeue-contract.ts";

testRequeue("22.05");
