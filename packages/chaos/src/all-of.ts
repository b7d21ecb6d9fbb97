// Like Promise.all, but rejects only after all work has settled. Otherwise a fault could start after it was cleared.

export async function allOf(work: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(work);
  await Promise.all(work);
}
