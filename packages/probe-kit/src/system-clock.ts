/** The wall clock in Unix seconds. */
export const systemSeconds = (): number => Date.now() / 1000;
