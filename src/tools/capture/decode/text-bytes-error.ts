/** The text is in no supported byte notation. The message is shown to the user. */
export class TextBytesError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'TextBytesError'
  }
}
