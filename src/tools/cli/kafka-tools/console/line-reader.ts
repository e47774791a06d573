import { isUtf8 } from 'node:buffer'
import type { RecordInput } from '../../../../protocol/records/index.ts'
import { warnUnknown } from '../client-properties.ts'
import { javaRegex, javaSplit } from '../java.ts'
import { ToolError } from '../options.ts'

const DEFAULTS = {
  'parse.key': 'false',
  'key.separator': '\t',
  'parse.headers': 'false',
  'headers.delimiter': '\t',
  'headers.separator': ',',
  'headers.key.separator': ':',
  'ignore.error': 'false',
  'null.marker': undefined,
}
type Name = keyof typeof DEFAULTS
/** Sets of properties whose values must differ. */
const DISTINCT: readonly (readonly Name[])[] = [
  ['null.marker', 'headers.delimiter', 'headers.separator', 'headers.key.separator'],
  ['null.marker', 'key.separator'],
]
/** An encoded surrogate, which Java replaces with one U+FFFD and Node with one per byte. */
const SURROGATE = /\xed[\xa0-\xbf][\x80-\xbf]?/g

/** Parses input lines of the form `HEADERS KEY VALUE` (Kafka's `LineMessageReader`). */
export class LineReader {
  readonly #headersSeparator: RegExp
  #lineNumber = 0
  #hasWarned = false
  private readonly properties: ReadonlyMap<string, string>
  private readonly warn: (message: string) => void

  /** @throws ToolError */
  constructor(properties: ReadonlyMap<string, string>, warn: (message: string) => void) {
    this.properties = properties
    this.warn = warn
    warnUnknown('reader', properties.keys(), [...Object.keys(DEFAULTS), 'topic'], warn)
    for (const names of DISTINCT) {
      for (const name of names) {
        const first = names.find((each) => this.#get(each) === this.#get(name))
        if (first !== name) throw new ToolError(`${first} and ${name} may not be equal`)
      }
    }
    this.#headersSeparator = javaRegex(this.#get('headers.separator')!, false)
  }

  /** @throws ToolError if a separator is missing */
  read(bytes: Buffer): RecordInput {
    this.#lineNumber++
    const line = this.#decode(bytes)
    let start = 0
    const field = (enabled: Name, separatorName: Name): string | undefined => {
      if (!this.#isTrue(enabled)) return undefined
      const separator = this.#get(separatorName)!
      const end = line.indexOf(separator, start)
      if (end < 0 && this.#isTrue('ignore.error')) return undefined
      if (end < 0) {
        const label = separatorName.replace('.', ' ')
        throw new ToolError(`No ${label} found on line number ${this.#lineNumber}: '${line}'`)
      }
      const text = line.slice(start, end)
      start = end + separator.length
      return text
    }
    const headers = field('parse.headers', 'headers.delimiter')
    const key = field('parse.key', 'key.separator')
    const hasHeaders = headers !== undefined && headers !== this.#get('null.marker')
    return {
      key: this.#bytes(key),
      value: this.#bytes(line.slice(start)),
      headers: hasHeaders
        ? javaSplit(headers, this.#headersSeparator).map((pair) => this.#header(pair))
        : [],
    }
  }

  #header(pair: string): { key: string; value: Buffer | null } {
    const separator = this.#get('headers.key.separator')!
    const at = pair.indexOf(separator)
    if (at < 0 && this.#isTrue('ignore.error')) return { key: pair, value: null }
    if (at < 0) {
      throw new ToolError(
        `No header key separator found in pair '${pair}' on line number ${this.#lineNumber}`,
      )
    }
    const key = pair.slice(0, at)
    if (key === this.#get('null.marker')) {
      throw new ToolError(`A header key on line number ${this.#lineNumber} is the null marker`)
    }
    return { key, value: this.#bytes(pair.slice(at + separator.length)) }
  }

  #decode(bytes: Buffer): string {
    if (isUtf8(bytes)) return bytes.toString()
    if (!this.#hasWarned) {
      this.#hasWarned = true
      this.warn(
        `line ${this.#lineNumber} is not valid UTF-8. As in Kafka, invalid bytes become U+FFFD; samsa produce keeps them`,
      )
    }
    return javaUtf8(bytes)
  }

  #bytes(text: string | undefined): Buffer | null {
    return text === undefined || text === this.#get('null.marker') ? null : Buffer.from(text)
  }

  #get(name: Name): string | undefined {
    return this.properties.get(name) ?? DEFAULTS[name]
  }

  #isTrue(name: Name): boolean {
    return this.#get(name)!.trim().toLowerCase() === 'true'
  }
}

/** Decodes UTF-8 with Java's replacement of invalid bytes. */
export const javaUtf8 = (bytes: Buffer): string =>
  Buffer.from(bytes.toString('latin1').replace(SURROGATE, '\xff'), 'latin1').toString()
