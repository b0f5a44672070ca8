// core: pure

/** As many processes of one node may report as one rank, since none names itself. */
const mostInTurn = 16;
const restartsBeforeDoubt = 3;

/** What is remembered of the steps that one source reported. */
export interface StepMark {
  readonly last: number;
  readonly highest: number;
  /** How many larger steps came since a smaller one did. */
  readonly rising: number;
  /** How many smaller ones came soon after each other. */
  readonly drops: number;
}

export function firstMark(step: number): StepMark {
  return { last: step, highest: step, rising: 0, drops: 0 };
}

/**
 * Takes the next step. It is progress where it is another one than before: after a smaller one a trainer has started over.
 * Where smaller ones come again and again, several processes that stand still report in turn, and only a new highest
 * step is progress.
 */
export function nextMark(
  before: StepMark,
  step: number,
): { readonly mark: StepMark; readonly moved: boolean } {
  if (step === before.last) return { mark: before, moved: false };
  const isDrop = step < before.last;
  const rising = isDrop ? 0 : before.rising + 1;
  const isAlone = rising >= mostInTurn;
  const isHighest = step > before.highest;
  const drops = isAlone || isHighest ? 0 : before.drops + (isDrop ? 1 : 0);
  const highest = isAlone ? step : Math.max(step, before.highest);
  return { mark: { last: step, highest, rising, drops }, moved: isHighest || drops <= restartsBeforeDoubt };
}
