import { testRequeue } from "../harness/training/requeue-contract.ts";

testRequeue("24.11");
