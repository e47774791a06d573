import type { VersionRange } from './cluster.ts'

export const METADATA_VERSION = 'metadata.version'
/** The feature that enables the consumer rebalance protocol at level 1 (KIP-848). */
export const GROUP_VERSION = 'group.version'
export const KRAFT_VERSION = 'kraft.version'
export const SHARE_VERSION = 'share.version'
export const STREAMS_VERSION = 'streams.version'
export const TRANSACTION_VERSION = 'transaction.version'

/**
 * The features of Apache Kafka 4.4 and their supported levels, in the order in which `kafka-storage format`
 * writes them.
 */
export const supportedFeatures: ReadonlyMap<string, VersionRange> = new Map([
  [METADATA_VERSION, { min: 7, max: 33 }],
  ['eligible.leader.replicas.version', { min: 0, max: 1 }],
  ['group.version', { min: 0, max: 1 }],
  [KRAFT_VERSION, { min: 0, max: 1 }],
  [SHARE_VERSION, { min: 0, max: 2 }],
  [STREAMS_VERSION, { min: 0, max: 1 }],
  [TRANSACTION_VERSION, { min: 0, max: 2 }],
])

/** Returns why a finalized level is unsupported, or undefined if it is supported. */
export function unsupportedLevel(name: string, level: number): string | undefined {
  const range = supportedFeatures.get(name)
  if (range === undefined) {
    return level === 0 ? undefined : `Unknown feature ${name} (level ${level}).`
  }
  if (level >= range.min && level <= range.max) return undefined
  return `The feature ${name} has level ${level}; levels ${range.min} to ${range.max} are supported.`
}

/** Returns whether partitions track eligible leader replicas (KIP-966). */
export function isElrEnabled(features: ReadonlyMap<string, number>): boolean {
  return (features.get('eligible.leader.replicas.version') ?? 0) > 0
}
