/** A location in a schema. */
export interface SchemaLocation {
  /** Undefined for the root. */
  readonly parent?: SchemaLocation
  /** The property name or array index in the parent. */
  readonly part: string | number
  /** The enclosing namespace. */
  readonly namespace: string | undefined
  /** Whether the schema is new, so that its names and defaults are validated. */
  readonly isNew: boolean
}

export const inside = (parent: SchemaLocation, part: string | number): SchemaLocation => ({
  parent,
  part,
  namespace: parent.namespace,
  isNew: parent.isNew,
})

/** Creates a schema error that includes the JSON pointer. */
export const invalid = (cause: string, place: SchemaLocation): SyntaxError =>
  new SyntaxError(`${cause} (at ${pathOf(place) || '/'})`)

const pathOf = ({ parent, part }: SchemaLocation): string =>
  parent ? `${pathOf(parent)}/${part}` : ''
