import { ConfigResourceType } from './config/resource.ts'
import { isElrEnabled } from './features.ts'
import { bootstrapLevels } from './metadata-versions.ts'
import type { NewRecord } from './record.ts'
import { recordVersions } from './record-versions.ts'

/** Returns the contents of `bootstrap.checkpoint` for a newly formatted directory: the feature levels. */
export function bootstrapRecords(
  levels: ReadonlyMap<string, number> = bootstrapLevels(),
): NewRecord[] {
  return [...levels].map(([name, featureLevel]) => ({
    type: 'FeatureLevelRecord',
    version: 0,
    data: { name, featureLevel },
  }))
}

/**
 * Returns the first records of a metadata log (Kafka's `ActivationRecordsGenerator`): the bootstrap records,
 * plus the cluster-wide `min.insync.replicas` that eligible leader replicas require (KIP-966). They form a
 * metadata transaction if `metadata.version` supports it (KIP-868).
 * @param bootstrap the contents of `bootstrap.checkpoint`
 * @param minInsyncReplicas the controller's static value
 */
export function firstRecords(
  bootstrap: readonly NewRecord[],
  minInsyncReplicas: string,
): NewRecord[] {
  const levels = new Map(
    bootstrap.flatMap(({ type, data }) =>
      type === 'FeatureLevelRecord' && 'featureLevel' in data
        ? [[data.name, data.featureLevel]]
        : [],
    ),
  )
  const clusterMinIsr: NewRecord = {
    type: 'ConfigRecord',
    version: 0,
    data: {
      resourceType: ConfigResourceType.BROKER,
      resourceName: '',
      name: 'min.insync.replicas',
      value: minInsyncReplicas,
    },
  }
  const records = isElrEnabled(levels) ? [...bootstrap, clusterMinIsr] : bootstrap
  if (!recordVersions(levels).transactions) return [...records]
  return [
    { type: 'BeginTransactionRecord', version: 0, data: { name: 'Bootstrap records' } },
    ...records,
    { type: 'EndTransactionRecord', version: 0, data: {} },
  ]
}
