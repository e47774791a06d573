import type { Job } from '../../env/threads/executor.ts'
import type { ExplainWork, Finding, Incompatibility, SchemaFormat, SchemaSource } from './format.ts'
import type { SchemaType } from './model.ts'

/** An operation for a schema format to perform. */
export interface FormatWork {
  readonly type: SchemaType
  readonly work:
    | { readonly kind: 'print' | 'normalise'; readonly source: SchemaSource }
    | { readonly kind: 'compare'; readonly reader: SchemaSource; readonly writer: SchemaSource }
    | ({ readonly kind: 'explain' } & ExplainWork)
    | { readonly kind: 'present'; readonly source: SchemaSource; readonly format: string }
}

export interface FormatResult {
  readonly text?: string | undefined
  readonly incompatibilities?: readonly Incompatibility[]
  readonly findings?: readonly Finding[]
  /** The reason why the schema is invalid. */
  readonly invalid?: string
}

/** Limit per comparison, which could otherwise report thousands. */
const MAX_INCOMPATIBILITIES = 1000

/** Each format is loaded on first use. */
const FORMATS: Record<SchemaType, () => Promise<SchemaFormat>> = {
  AVRO: async () => (await import('./avro/index.ts')).avro,
  JSON: async () => (await import('./json/index.ts')).json,
  PROTOBUF: async () => (await import('./protobuf/index.ts')).protobuf,
}

/** Returns validation errors in the result, because errors lose their class when they leave a worker. */
export const formatJob: Job<FormatWork, FormatResult> = {
  name: 'schema-format',
  run: async ({ type, work }) => {
    const format = await FORMATS[type]()
    try {
      return runOperation(format, work)
    } catch (error) {
      if (error instanceof SyntaxError) return { invalid: causeOf(error, { type, work }) }
      // A stack overflow in a parser.
      if (error instanceof RangeError) return { invalid: 'the schema is nested too deeply' }
      throw error
    }
  },
}

/** Names a byte order mark explicitly, because it is invisible in the message of a JSON parser. */
function causeOf({ message }: SyntaxError, { type, work }: FormatWork): string {
  const isJson = type !== 'PROTOBUF' && 'source' in work
  const isMarked = isJson && work.source.schema.startsWith('\uFEFF')
  return isMarked ? `the schema starts with a byte order mark (U+FEFF): ${message}` : message
}

function runOperation(format: SchemaFormat, work: FormatWork['work']): FormatResult {
  switch (work.kind) {
    case 'print':
      return { text: format.print(work.source) }
    case 'normalise':
      return { text: format.normalise(work.source) }
    case 'compare':
      return {
        incompatibilities: format.compare(work.reader, work.writer).slice(0, MAX_INCOMPATIBILITIES),
      }
    case 'explain':
      return { findings: format.explain(work).slice(0, MAX_INCOMPATIBILITIES) }
    case 'present':
      return { text: format.present(work.source, work.format) }
  }
}
