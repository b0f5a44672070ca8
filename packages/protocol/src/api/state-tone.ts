// core: pure
export const stateTones = ["ok", "warning", "critical", "unknown"] as const;
/** The severity with which a state is displayed. */
export type StateTone = (typeof stateTones)[number];
