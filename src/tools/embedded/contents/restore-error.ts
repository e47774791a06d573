/** Thrown if a reset, a restore or an undo cannot be done. */
export class RestoreError extends Error {
  readonly code: 'NOTHING_TO_UNDO' | 'TOO_MUCH_TO_KEEP' | 'CANNOT_RESTORE'

  constructor(
    code: 'NOTHING_TO_UNDO' | 'TOO_MUCH_TO_KEEP' | 'CANNOT_RESTORE',
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options)
    this.code = code
    this.name = code === 'CANNOT_RESTORE' ? 'RestoreError' : 'UndoError'
  }
}
