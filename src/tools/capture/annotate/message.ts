import type { Fields, PrimitiveKind, WireType } from '../../../protocol/codec/field.ts'
import { type AnyMessage, hasVersion } from '../../../protocol/codec/message.ts'
import {
  type FieldPlan,
  minBytes,
  planStruct,
  type StructPlan,
} from '../../../protocol/codec/plan.ts'
import { DecodeError, EndOfBytesError, Reader } from '../../../protocol/codec/reader.ts'
import { includes } from '../../../protocol/codec/versions.ts'
import { LIMIT_REASON, toSafeNumber } from './annotating-reader.ts'
import type { Annotation, AnnotationType } from './annotation.ts'
import type { Content } from './content.ts'
import { type Context, contextOf } from './context.ts'
import { bytesContent, recordsContent, type Seen } from './fields.ts'

export interface AnnotateOptions {
  /** The offset of the message in the buffer (default: 0). */
  readonly offset?: number
  /** A prefix for all field paths. */
  readonly path?: string
  /** The number of bytes after the buffer that were not captured. */
  readonly missing?: number
  readonly context?: Context
}

/**
 * Annotates a message byte by byte, without gaps. If decoding fails, the last annotation is
 * `malformed` and extends from the failing field to the end of the buffer.
 *
 * @throws RangeError if the message has no such version
 */
export function annotate(
  message: AnyMessage,
  version: number,
  buffer: Buffer,
  options: AnnotateOptions = {},
): Annotation[] {
  if (!hasVersion(message, version)) {
    const { min, max } = message.versions
    throw new RangeError(`${message.name} has versions ${min} to ${max}, not ${version}`)
  }
  const { offset = 0, path = '', missing = 0, context = contextOf() } = options
  const reader = new Reader(buffer, offset, undefined, missing)
  return new Annotator(message, version, reader, context).run(path)
}

/** Returns whether all bytes were decoded. */
export function isComplete(annotations: readonly Annotation[]): boolean {
  const type = annotations.at(-1)?.type
  return type !== 'malformed' && type !== 'omitted'
}

const SIZED: ReadonlySet<PrimitiveKind> = new Set(['string', 'bytes', 'records'])

/** Thrown when the annotation budget is exhausted. */
class LimitReached extends Error {}

/** Derives additional annotation fields from a value. */
type ExtraFields<T> = (value: T) => Pick<Annotation, 'note' | 'secret' | 'content'>

class Annotator {
  private readonly out: Annotation[] = []
  private readonly plans = new Map<Fields, StructPlan>()
  private readonly seen: Seen = new Map()
  private readonly flexible: boolean
  private reading = ''
  private readonly message: AnyMessage
  private readonly version: number
  private readonly reader: Reader
  private readonly context: Context

  constructor(message: AnyMessage, version: number, reader: Reader, context: Context) {
    this.message = message
    this.version = version
    this.reader = reader
    this.context = context
    this.flexible = includes(message.flexible, version)
  }

  run(path: string): Annotation[] {
    const start = this.reader.position
    try {
      this.struct(this.message.fields, path)
    } catch (error) {
      const last = this.out.at(-1)
      const offset = last === undefined ? start : last.offset + last.length
      this.out.push({
        path: this.reading,
        offset,
        length: this.reader.buffer.length - offset,
        ...this.reason(error),
      })
    }
    return this.out
  }

  private reason(error: unknown): Pick<Annotation, 'type' | 'value'> {
    if (error instanceof LimitReached) {
      return { type: 'omitted', value: LIMIT_REASON }
    }
    if (!(error instanceof DecodeError)) throw error
    const { missing } = this.reader
    if (error instanceof EndOfBytesError && error.shortBy <= missing) {
      return { type: 'omitted', value: `${missing} more bytes were not captured` }
    }
    return { type: 'malformed', value: error.message }
  }

  /** Reads a value and records its annotation. */
  private note<T>(path: string, type: AnnotationType, read: () => T, more?: ExtraFields<T>): T {
    this.reading = path
    if (this.context.annotations <= 0) throw new LimitReached()
    const offset = this.reader.position
    const value = read()
    this.context.annotations--
    const length = this.reader.position - offset
    this.out.push({ path, offset, length, type, value, ...more?.(value) })
    return value
  }

  private struct(fields: Fields, path: string): void {
    const plan = this.plans.getOrInsertComputed(fields, () =>
      planStruct(fields, this.version, this.flexible),
    )
    for (const field of plan.fields) {
      if (field.present && field.tag === undefined) this.field(field, path, fields)
    }
    if (plan.flexible) this.taggedFields(plan, path, fields)
  }

  private taggedFields(plan: StructPlan, path: string, fields: Fields): void {
    const { reader } = this
    const uvarint = () => reader.uvarint('tagged fields')
    for (let n = this.note(path, 'tag count', uvarint); n > 0; n--) {
      const tag = this.note(path, 'tag', uvarint)
      const size = this.note(path, 'tag size', uvarint)
      const field = plan.fields.find((each) => each.present && each.tag === tag)
      if (field !== undefined) this.field(field, path, fields)
      else this.note(path, 'unknown tag', () => reader.unknownTag(tag, size).data)
    }
  }

  private field(field: FieldPlan, parent: string, fields: Fields): void {
    const { reader } = this
    const path = parent === '' ? field.name : `${parent}.${field.name}`
    if (field.type.kind === 'struct' && field.nullable) {
      const tagged = field.tag !== undefined
      const marker = () => (tagged ? reader.uvarint(field.name) - 1 : reader.int8(field.name)) >= 0
      const presence = () => (marker() ? 'present' : null)
      if (this.note(path, 'struct', presence) === null) return
    }
    const { secret } = fields[field.name]!.modifiers
    this.value(field.type, path, field, secret)
  }

  private value(
    type: WireType,
    path: string,
    form: Pick<FieldPlan, 'nullable' | 'compact'>,
    secret: boolean,
  ): void {
    if (type.kind === 'struct') {
      this.struct(type.fields, path)
    } else if (type.kind === 'array') {
      this.array(type.element, path, form, secret)
    } else {
      this.primitive(type.kind, path, form, secret)
      if (form.compact && SIZED.has(type.kind)) this.explainCompactLength()
    }
  }

  /** States the encoding of the last annotation's length. */
  private explainCompactLength(): void {
    const last = this.out.at(-1)!
    // The capture may end within the length.
    if (last.note !== undefined) return
    const length = new Reader(this.reader.buffer, last.offset).uvarint(last.path) - 1
    const encoding = length < 0 ? 'compact: 0 means null' : `compact: length ${length} + 1`
    this.out[this.out.length - 1] = { ...last, encoding }
  }

  private primitive(
    kind: PrimitiveKind,
    path: string,
    { nullable, compact }: Pick<FieldPlan, 'nullable' | 'compact'>,
    secret: boolean,
  ): void {
    const { reader } = this
    const read = () => readPrimitive(reader, kind, path, nullable, compact)
    if (kind !== 'bytes' && kind !== 'records') {
      const value = this.note(path, kind, read, secret ? () => ({ secret }) : undefined)
      this.seen.set(path.slice(path.lastIndexOf('.') + 1), value)
      return
    }
    let note: string | undefined
    const readCaptured = () => {
      try {
        return read()
      } catch (error) {
        if (!(error instanceof EndOfBytesError) || error.shortBy > reader.missing) throw error
        note = `the last ${error.shortBy} bytes were not captured`
        const captured = reader.buffer.subarray(reader.position)
        reader.position = reader.buffer.length
        return captured
      }
    }
    this.note(path, kind, readCaptured, (value) => {
      const content = value === null ? undefined : this.contentOf(path, kind, note !== undefined)
      return { ...(secret && { secret }), ...(note && { note }), ...(content && { content }) }
    })
  }

  private contentOf(
    path: string,
    kind: 'bytes' | 'records',
    isTruncated: boolean,
  ): Content | undefined {
    const { message, seen, context } = this
    if (kind === 'bytes') return isTruncated ? undefined : bytesContent(message.name, path, seen)
    return recordsContent(message.name, isTruncated, seen, context.topicName)
  }

  private array(
    element: WireType,
    path: string,
    { nullable, compact }: Pick<FieldPlan, 'nullable' | 'compact'>,
    secret: boolean,
  ): void {
    const { reader } = this
    const least = minBytes(element, this.version, this.flexible)
    const count = this.note(path, 'array', () => {
      const n = compact ? reader.compactCount(path, least) : reader.count(path, least)
      if (n >= 0) return n
      return nullable ? null : reader.failNull(path)
    })
    if (compact) this.explainCompactLength()
    const form = { nullable: false, compact }
    for (let i = 0; i < (count ?? 0); i++) this.value(element, `${path}[${i}]`, form, secret)
  }
}

function readPrimitive(
  reader: Reader,
  kind: PrimitiveKind,
  path: string,
  nullable: boolean,
  compact: boolean,
): unknown {
  switch (kind) {
    case 'string':
      if (compact) return nullable ? reader.nullableCompactString(path) : reader.compactString(path)
      return nullable ? reader.nullableString(path) : reader.string(path)
    case 'bytes':
    case 'records':
      if (compact) return nullable ? reader.nullableCompactBytes(path) : reader.compactBytes(path)
      return nullable ? reader.nullableBytes(path) : reader.bytes(path)
    case 'int64':
      return toSafeNumber(reader.bigint(path))
    default:
      return reader[kind](path)
  }
}
