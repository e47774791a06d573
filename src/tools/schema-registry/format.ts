import type { JsonOutput } from './decoding/json-output.ts'

/** A submitted schema with its resolved references. */
export interface SchemaSource {
  /** The schema text, or for Protobuf optionally a Base64-encoded FileDescriptorProto. */
  readonly schema: string
  /**
   * All direct and transitive references, dependencies first. `name` is how the texts refer to each:
   * an Avro full name, a JSON Schema `$ref`, or a Protobuf import path.
   */
  readonly references: readonly { readonly name: string; readonly schema: string }[]
}

/** A reason why data written with one schema cannot be read with another. */
export interface Incompatibility {
  /** `READER_FIELD_MISSING_DEFAULT_VALUE` */
  readonly errorType: string
  /** A sentence that includes the path in the schema. */
  readonly description: string
  /** The expected or actual value. */
  readonly additionalInfo?: string
}

/** The two schemas of a change, in the roles of one direction. */
export interface ExplainWork {
  readonly reader: SchemaSource
  readonly writer: SchemaSource
  /** Whether new consumers read old records. Otherwise, running consumers read new ones. */
  readonly isReaderNew: boolean
}

/** An effect of a schema change on consumers. */
export interface Finding {
  /** Whether a valid record can be unreadable, or give a wrong value. Otherwise, it needs only attention. */
  readonly fails: boolean
  /** Sentences that name the field. */
  readonly cause: string
  /** A sentence with the edit of the new schema that avoids the effect. */
  readonly remedy: string
}

export const fails = (cause: string, remedy: string): Finding => ({ fails: true, cause, remedy })
export const warns = (cause: string, remedy: string): Finding => ({ fails: false, cause, remedy })

/** Returns the words for the reader's and the writer's schema. */
export const agesOf = (isReaderNew: boolean) =>
  isReaderNew ? { reader: 'new', writer: 'old' } : { reader: 'old', writer: 'new' }

/** Decodes payloads in place, or the part of them that a list of field names selects. */
export interface RangeDecoder {
  /** The number of names that it follows. The caller applies the others to the output. */
  readonly depth: number
  /**
   * Replaces the output with the JSON, or with nothing if the payload lacks the part.
   *
   * @returns false if the payload needs the checks of `dataJob`
   * @throws Error if it is malformed
   */
  decode(bytes: Buffer, start: number, end: number, output: JsonOutput): boolean
}

/**
 * The operations that the registry needs for Avro, JSON Schema and Protobuf. Inputs and outputs are
 * text, so that they can run in a worker.
 *
 * Each method throws a SyntaxError that names the cause if a schema is invalid.
 */
export interface SchemaFormat {
  /**
   * Parses a schema.
   *
   * @returns the text to store and serve
   */
  print(source: SchemaSource): string
  /**
   * Like `print`, but identical for texts that differ only in property order, defaults or name
   * qualification.
   */
  normalise(source: SchemaSource): string
  /** @returns why `reader` cannot read all data written with `writer`; empty if it can */
  compare(reader: SchemaSource, writer: SchemaSource): readonly Incompatibility[]
  /** Describes what a decoder does. `compare` has the registry's rules instead, which differ in both ways. */
  explain(work: ExplainWork): readonly Finding[]
  /**
   * @param format the `format` query parameter, such as `resolved`, `ignore_extensions` or
   *   `serialized`
   * @returns undefined if this schema type has no such format
   */
  present(source: SchemaSource, format: string): string | undefined
}

/** Receives a warning about a value that was encoded. Warnings of one kind have the same cause. */
export type Warn = (kind: string, message: string) => void

/** The variants of Avro data and its JSON. */
export interface AvroForm {
  /** Whether the JSON is in Avro's JSON encoding, as in Confluent's console tools. */
  readonly isAvroJson?: boolean
  /** Whether the data had no schema id, and so is in Avro's binary encoding for every schema. */
  readonly isPlainAvro?: boolean
}
