/** The subject of `kafka-configs`. */
export interface Entity {
  /** The value of `--entity-type`, such as `topics`. */
  readonly type: string
  /** Empty for the default entity, and undefined for all entities of the type. */
  readonly name: string | undefined
}

export interface ConfigChanges {
  readonly added: ReadonlyMap<string, string>
  readonly removed: readonly string[]
}
