import type { FieldDescriptorProto, MethodDescriptorProto } from '@bufbuild/protobuf/wkt'

/** Details of the source text that its descriptor does not preserve. */
export interface SourceDetails {
  /**
   * Type names as written, such as `Other` for `.com.acme.Other`. A field has its type and extendee,
   * and a method its request and response types.
   */
  readonly types: Map<FieldDescriptorProto | MethodDescriptorProto, readonly [string, string]>
  /** The options of each definition in source order, named as in the text format. */
  readonly options: Map<object, readonly string[]>
  /**
   * The full names of the declared map entry types that affect message indexes. They are printed as
   * messages, in their position; other maps are printed as `map<>`.
   */
  readonly indexedEntries: Set<string>
}

export const newSourceDetails = (): SourceDetails => ({
  types: new Map(),
  options: new Map(),
  indexedEntries: new Set(),
})
