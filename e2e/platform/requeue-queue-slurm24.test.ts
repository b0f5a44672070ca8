import { testRequeueWithQueue } from "../harness/training/requeue-queue-contract.ts";

testRequeueWithQueue("24.11");
