import type { CommandHost } from './command.ts'

/** The number of characters after which lines are written. All of them may not fit into one string. */
const CHUNK_LENGTH = 1_000_000

/** Writes lines to stdout, and resolves when it has been flushed. @throws OutputError */
export async function writeLines(host: CommandHost, lines: readonly string[]): Promise<void> {
  let text = ''
  for (const line of lines) {
    text += `${line}\n`
    if (text.length < CHUNK_LENGTH) continue
    await host.write(text)
    text = ''
  }
  await host.write(text)
}
