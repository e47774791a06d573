import { METADATA_VERSION } from './features.ts'

/** The record versions that every node in the cluster can read. */
export interface RecordVersions {
  readonly registerBroker: number
  /** The version of PartitionRecord and PartitionChangeRecord. */
  readonly partition: number
  /**
   * Whether an ISR shrink increments the leader epoch. Brokers before 3.6 otherwise missed the change
   * (KAFKA-15021).
   */
  readonly epochOnIsrShrink: boolean
  /** Whether RegisterControllerRecord is supported. */
  readonly registerController: boolean
  /** Whether UnregisterControllerRecord is supported. */
  readonly unregisterController: boolean
  /** Whether the host of an ACL may be a subnet. Older nodes would never match it. */
  readonly cidrAcls: boolean
  /** Whether metadata transactions are supported (KIP-868). */
  readonly transactions: boolean
}

/** The `metadata.version` levels that introduced record versions (Kafka's `MetadataVersion`). */
const Level = {
  IBP_3_4_IV0: 8,
  IBP_3_6_IV0: 12,
  IBP_3_6_IV1: 13,
  IBP_3_7_IV0: 15,
  IBP_3_7_IV2: 17,
  IBP_4_0_IV1: 23,
  IBP_4_3_IV0: 30,
  IBP_4_4_IV1: 32,
  IBP_4_4_IV2: 33,
} as const

/** Returns the record versions for the finalized `metadata.version`. */
export function recordVersions(features: ReadonlyMap<string, number>): RecordVersions {
  const level = features.get(METADATA_VERSION) ?? 0
  const count = (...since: readonly number[]): number => since.filter((at) => level >= at).length
  return {
    registerBroker: 1 + count(Level.IBP_3_4_IV0, Level.IBP_3_7_IV2, Level.IBP_4_3_IV0),
    partition: count(Level.IBP_3_7_IV2, Level.IBP_4_0_IV1),
    epochOnIsrShrink: level < Level.IBP_3_6_IV0,
    registerController: level >= Level.IBP_3_7_IV0,
    unregisterController: level >= Level.IBP_4_4_IV2,
    cidrAcls: level >= Level.IBP_4_4_IV1,
    transactions: level >= Level.IBP_3_6_IV1,
  }
}
