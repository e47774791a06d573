/** A violation of a protocol invariant. */
export class BrokenInvariant extends Error {
  readonly invariant: string

  constructor(invariant: string, message: string) {
    super(`${invariant}: ${message}`)
    this.invariant = invariant
    this.name = 'BrokenInvariant'
  }
}

export function assertInvariant(
  invariant: string,
  condition: boolean,
  message: () => string,
): void {
  if (!condition) throw new BrokenInvariant(invariant, message())
}
