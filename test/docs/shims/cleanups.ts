type Kind = 'clients' | 'brokers'

const cleanups: Record<Kind, (() => Promise<void>)[]> = { clients: [], brokers: [] }

/** Registers a function to run when the snippet finishes. */
export function registerCleanup(kind: Kind, end: () => Promise<void>): void {
  cleanups[kind].push(end)
}

export async function runCleanups(kind: Kind): Promise<void> {
  await Promise.all(cleanups[kind].splice(0).map((end) => end()))
}
