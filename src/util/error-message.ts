/** Appends text to the first line of an error's message. Further lines are advice. */
export function addToMessage(error: Error, text: string): void {
  error.message = error.message.replace(/$/m, () => text)
}
