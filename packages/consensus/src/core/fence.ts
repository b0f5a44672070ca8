import { compareEpochs, type Epoch } from "./epoch.ts";

/** The highest epoch from which a receiver took a command. If a restart loses it, an old leader can command again. */
export type Fence = Epoch;

export const firstFence: Fence = { generation: 0, term: 0 };

export interface Admission {
  readonly accepted: boolean;
  /** The fence from now on. A receiver with a disk saves a new one before it carries the command out. */
  readonly fence: Fence;
}

/** Whether a command of `epoch` may be carried out: a lease alone never proves that nobody else leads. */
export function admit(fence: Fence, epoch: Epoch): Admission {
  const order = compareEpochs(epoch, fence);
  return { accepted: order >= 0, fence: order > 0 ? epoch : fence };
}
