import { dirname, join } from 'node:path'

/**
 * Makes stack traces show source positions for the frames of one bundled script. This changes the whole process,
 * so only the command calls it. V8 formats a stack when it is first read, and the map is loaded only then.
 *
 * Node's own support does not fit: `--enable-source-maps` ignores `vm.Script`, and `module.SourceMap` decodes all
 * mappings into objects, which blocks the event loop and retains tens of MB.
 *
 * @param script the script's file name in stack traces; sources are shown relative to its directory
 * @param readMap returns the source map as JSON; if it throws, frames keep their positions in the script
 */
export function mapStackTraces(script: string, readMap: () => string): void {
  let map: SourceMapIndex | undefined
  const format = (frame: NodeJS.CallSite): string => {
    const text = String(frame)
    if (frame.getFileName() !== script) return text
    const line = frame.getLineNumber() ?? 0
    const column = frame.getColumnNumber() ?? 0
    try {
      map ??= new SourceMapIndex(JSON.parse(readMap()))
    } catch {
      // The package may have been upgraded or removed while this process runs.
      return text
    }
    const origin = map.find(line - 1, column - 1)
    if (origin === undefined) return text
    const position = `${join(dirname(script), origin.source)}:${origin.line + 1}:${origin.column + 1}`
    return text.replace(`${script}:${line}:${column}`, () => position)
  }
  // Node's default formatter, where it is exposed, adds the code of its own errors to the first line.
  const original = Error.prepareStackTrace
  Error.prepareStackTrace = (error, frames) =>
    [
      original?.(error, []) ?? Error.prototype.toString.call(error),
      ...frames.map((frame) => `    at ${format(frame)}`),
    ].join('\n')
}

/** A position in a source file. Lines and columns start at 0. */
export interface SourcePosition {
  readonly source: string
  readonly line: number
  readonly column: number
}

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'
const DIGITS = Int8Array.from({ length: 128 }, (_, code) =>
  BASE64.indexOf(String.fromCharCode(code)),
)
const VLQ_CONTINUES = 32
/** Generated column, source index, source line and source column. A fifth field, the name, is ignored. */
const FIELDS = 4

/** Looks up positions in a source map (ECMA-426), keeping only the decoder's state at the start of each line. */
export class SourceMapIndex {
  readonly #sources: readonly string[]
  readonly #lines: readonly string[]
  readonly #lineStates: Int32Array

  constructor(map: { readonly sources: readonly string[]; readonly mappings: string }) {
    this.#sources = map.sources
    this.#lines = map.mappings.split(';')
    this.#lineStates = new Int32Array(FIELDS * this.#lines.length)
    const state = new Int32Array(FIELDS)
    this.#lines.forEach((segments, line) => {
      state[0] = 0
      this.#lineStates.set(state, FIELDS * line)
      decodeLine(segments, state, Number.POSITIVE_INFINITY)
    })
  }

  /** Returns the origin of a generated position, or undefined if its line has no mappings. */
  find(line: number, column: number): SourcePosition | undefined {
    const segments = this.#lines[line]
    if (!segments) return undefined
    const state = this.#lineStates.slice(FIELDS * line, FIELDS * (line + 1))
    decodeLine(segments, state, column)
    return { source: this.#sources[state[1]!]!, line: state[2]!, column: state[3]! }
  }
}

/** Adds the deltas of a line's segments to `state`, up to the last segment that starts at or before `column`. */
function decodeLine(segments: string, state: Int32Array, column: number): void {
  let field = 0
  let value = 0
  let shift = 0
  for (let i = 0; i < segments.length; i++) {
    const digit = DIGITS[segments.charCodeAt(i)]!
    // A comma ends the segment.
    if (digit < 0) {
      field = 0
      continue
    }
    value |= (digit & (VLQ_CONTINUES - 1)) << shift
    shift += 5
    if (digit & VLQ_CONTINUES) continue
    const delta = value & 1 ? -(value >>> 1) : value >>> 1
    if (field === 0 && state[0]! + delta > column) return
    if (field < FIELDS) state[field]! += delta
    field++
    value = 0
    shift = 0
  }
}
