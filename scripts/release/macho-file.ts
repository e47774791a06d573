const MAGIC = 0xfeedfacf
const HEADER_SIZE = 32

export const LC_SEGMENT_64 = 0x19

export interface LoadCommand {
  /** The type, such as {@link LC_SEGMENT_64}. */
  readonly command: number
  /** The position in the file. */
  readonly at: number
}

/** Yields each load command of a 64-bit Mach-O file. */
export function* loadCommands(file: Buffer): Generator<LoadCommand> {
  if (file.readUInt32LE(0) !== MAGIC) throw new Error('Not a 64-bit Mach-O file')
  let at = HEADER_SIZE
  for (let left = file.readUInt32LE(16); left > 0; left--) {
    yield { command: file.readUInt32LE(at), at }
    at += file.readUInt32LE(at + 4)
  }
}

export const endOfCommands = (file: Buffer): number => HEADER_SIZE + file.readUInt32LE(20)
