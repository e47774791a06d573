/** What is piped in, as it comes. */
export const inputBytes = (): AsyncIterable<Buffer> => process.stdin

/** Prints a line of what was asked for. */
export function print(line: string): void {
  process.stdout.write(`${line}\n`)
}

/** Resolves when what was printed has left. */
export function printed(): Promise<void> {
  return new Promise((resolve) => {
    process.stdout.write('', () => resolve())
  })
}

/** Ends the process when nobody reads any more what it prints, as behind `| head`. */
export function endWithReaders(): void {
  process.stdout.on('error', () => process.exit(0))
}

/** Text without what a terminal would act on: it would move the cursor, or worse. */
export const printable = (text: string): string =>
  text.replace(/\p{Cc}/gu, (character) => {
    return `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`
  })

/** Has the process go on when nobody reads any more what it prints. */
export function outliveReaders(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {})
}

/** Says in a line what went wrong. */
export function complain(message: string): void {
  tell(`samsa: ${printable(message.replace(/\s*\n\s*/g, ' '))}`)
}

/** Writes a line for people beside what is printed for programs. */
export function tell(line: string): void {
  process.stderr.write(`${line}\n`)
}

/** Somebody types what is read. */
export function isTyped(): boolean {
  return process.stdin.isTTY === true
}

/** Somebody reads what is logged as it comes. */
export function isWatched(): boolean {
  return process.stderr.isTTY === true
}

/** Somebody reads what is printed; otherwise a program does, or a file keeps it. */
export function isPrintedForPeople(): boolean {
  return process.stdout.isTTY === true
}

/** What is printed or logged goes to a terminal, which ends with its window. */
export function isOnTerminal(): boolean {
  return isWatched() || isPrintedForPeople()
}
