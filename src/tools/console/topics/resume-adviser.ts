import { GapError } from '../../record-io/write/batch-failure.ts'

/** Words the advice for a failed write, and adds its token to the error, so that the dialog can enter it. */
export class ResumeAdviser {
  #token: string | undefined
  private readonly prefix: string

  /** @param prefix the part of a token that only the page reads */
  constructor(prefix = '') {
    this.prefix = prefix
  }

  readonly advise = (token: string): string => {
    this.#token = `${this.prefix}${token}`
    return `enter the resume token ${this.#token}`
  }

  /** Waits for the write itself. An earlier check can advise a token that the user must choose deliberately. */
  async track(write: Promise<unknown>): Promise<void> {
    try {
      await write
    } catch (error) {
      if (error instanceof Error && !(error instanceof GapError)) {
        Object.assign(error, { resumeToken: this.#token })
      }
      throw error
    }
  }
}
