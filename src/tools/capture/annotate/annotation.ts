import type { PrimitiveKind } from '../../../protocol/codec/field.ts'
import type { Content } from './content.ts'

/** The meaning of one byte range. */
export interface Annotation {
  /** The field, such as `topics[0].partitions[2].index`. Empty if it applies to the whole message. */
  readonly path: string
  /** Bytes from the start of the buffer. */
  readonly offset: number
  readonly length: number
  readonly type: AnnotationType
  /**
   * The decoded value. For an array or a tag count, the number of elements; for a tag, its number or
   * size; for a `malformed` or `omitted` range, the reason. Null if a marker or length encodes null.
   */
  readonly value: unknown
  /** An explanation beyond what the field name conveys. */
  readonly note?: string
  /** How the bytes encode the value or its length, if that is not evident. */
  readonly encoding?: string
  /** Marks a credential, which must not be displayed. */
  readonly secret?: true
  /** The structure of the bytes, if it is known. */
  readonly content?: Content
  /** The annotations of that structure, once it has been expanded. */
  readonly inside?: NestedAnnotations
}

/** Bytes nested in an annotation, either in place or decompressed. */
export interface NestedAnnotations {
  /** A label, such as `ConsumerProtocolSubscription v3`. */
  readonly name: string
  /** The buffer that the nested offsets refer to. */
  readonly bytes: Buffer
  /** The offset in the enclosing buffer. Undefined for decompressed bytes. */
  readonly offset?: number
  readonly annotations: readonly Annotation[]
}

export type AnnotationType =
  | PrimitiveKind
  /**
   * Variable-length integers. Those in records use zigzag encoding, which keeps negative values short.
   */
  | 'varint'
  | 'varlong'
  | 'uvarint'
  /** An array length or a nullable struct's marker. The contents follow as separate annotations. */
  | 'array'
  | 'struct'
  /** The number of tagged fields, and then the tag and size of each. */
  | 'tag count'
  | 'tag'
  | 'tag size'
  | 'unknown tag'
  /** Trailing bytes after the end of a message. */
  | 'left over'
  /** Bytes that cannot be decoded as the message. */
  | 'malformed'
  /** Bytes that were not captured, or that exceed the annotation limit. */
  | 'omitted'

/** Trailing bytes after the end of a message. */
export function leftOver(bytes: Buffer, offset: number): Annotation {
  const length = bytes.length - offset
  const note =
    length === 1
      ? '1 trailing byte after the end of the message is ignored'
      : `${length} trailing bytes after the end of the message are ignored`
  return { path: '', offset, length, type: 'left over', value: bytes.subarray(offset), note }
}
