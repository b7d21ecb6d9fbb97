// Like Promise.all, but it fails only when all work has ended. Otherwise a fault could begin after it was cleared.

export async function allOf(work: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(work);
  await Promise.all(work);
}
