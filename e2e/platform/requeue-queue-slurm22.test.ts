import { testRequeueWithQueue } from "../harness/training/requeue-queue-contract.ts";

testRequeueWithQueue("22.05");
