/** Thrown when a wait times out. The message names the expected and the observed state. */
export class WaitTimeoutError extends Error {
  readonly saw: unknown

  /** @param saw the last observed state, which the message summarizes */
  constructor(message: string, saw: unknown) {
    super(message)
    this.saw = saw
    this.name = 'WaitTimeoutError'
  }
}

/** Thrown by a wait when a group has skipped records of the current test, or no group reads its input. The message names them. */
export class SkippedRecordsError extends Error {
  override name = 'SkippedRecordsError'
}

/**
 * Thrown for a fault that never fired, by `close`, a reset or the end of a test. With `failOnWarnings`, these and the
 * waits also throw it for warnings. The call has completed.
 */
export class TestWarningsError extends Error {
  override name = 'TestWarningsError'
  readonly warnings: readonly string[]

  /** @param warnings the lines of the message */
  constructor(warnings: readonly string[]) {
    super(warnings.join('\n'))
    this.warnings = warnings
  }
}
