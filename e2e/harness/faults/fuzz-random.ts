import { seededRandom } from "../quiet/seeded-random.ts";

/** The random source of fault injection tests. Set FUZZ_SEED for a different schedule. */
export const random: () => number = seededRandom(Number(process.env.FUZZ_SEED ?? 1));
