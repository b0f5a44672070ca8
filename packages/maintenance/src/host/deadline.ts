/** A read that hangs in the kernel ignores its signal. This stops waiting for it, and rejects. */
export async function withDeadline<T>(
  timeoutMs: number,
  read: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const signal = AbortSignal.timeout(timeoutMs);
  const expired = new Promise<never>((_, reject) =>
    signal.addEventListener("abort", () => reject(signal.reason)),
  );
  return await Promise.race([read(signal), expired]);
}
